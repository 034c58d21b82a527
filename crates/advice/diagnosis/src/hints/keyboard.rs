//! The keyboard: which keys are neighbors, and which keys type a Korean word (the two-set layout).

const ROWS: [&str; 3] = ["qwertyuiop", "asdfghjkl", "zxcvbnm"];
/// The keys of the letters from ㄱ (U+3131) to ㅣ (U+3163), which stand alone.
const LETTERS: &str = "r R rt s sw sg e E f fr fa fq ft fx fv fg a q Q qt t T d w W c z x v g \
    k o i O j p u P h hk ho hl y n nj np nl b m ml l";
/// The keys of the initial consonants, vowels and final consonants of a syllable, in Unicode's
/// order. The first final is none.
const INITIALS: &str = "r R s e E f a q Q t T d w W c z x v g";
const VOWELS: &str = "k o i O j p u P h hk ho hl y n nj np nl b m ml l";
const FINALS: &str = " r R rt s sw sg e f fr fa fq ft fx fv fg a q qt t T d w c z x v g";

/// Returns whether two letters' keys touch.
pub(super) fn are_neighbors(one: char, other: char) -> bool {
    let place = |letter: char| {
        let mut rows = ROWS.iter().enumerate();
        rows.find_map(|(row, keys)| Some((row, keys.find(letter.to_ascii_lowercase())?)))
    };
    let places = place(one).zip(place(other));
    places.is_some_and(|(a, b)| a.0.abs_diff(b.0) <= 1 && a.1.abs_diff(b.1) <= 1)
}

/// Returns what the keys of a text would have typed in English.
pub(super) fn in_english(text: &str) -> String {
    let keys = |list: &'static str, at: u32| list.split(' ').nth(at as usize).unwrap_or_default();
    let mut typed = String::new();
    for c in text.chars() {
        match c {
            'ㄱ'..='ㅣ' => typed += keys(LETTERS, u32::from(c) - u32::from('ㄱ')),
            '가'..='힣' => {
                let number = u32::from(c) - u32::from('가');
                typed += keys(INITIALS, number / (21 * 28));
                typed += keys(VOWELS, number / 28 % 21);
                typed += keys(FINALS, number % 28);
            }
            other => typed.push(other),
        }
    }
    typed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn korean_becomes_the_keys_that_typed_it() {
        assert_eq!(in_english("ㅏㅕㅠㄷㅊ시 ㅎㄷㅅ ㅔㅐㅇㄴ -ㅜ"), "kubectl get pods -n");
        assert_eq!(in_english("ㅗ디ㅡ ㅣㄴ ㅊㅁㅅ 쳐기"), "helm ls cat curl");
        assert_eq!(in_english("왔값힣"), "dhkTrkqtglg");
    }
}
