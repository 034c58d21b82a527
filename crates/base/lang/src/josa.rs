//! Korean particles (josa), whose form depends on the final sound of the preceding word: 노드는 but
//! 레플리카셋은.

/// A particle that has two forms.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Josa {
    /// 은/는
    Topic,
    /// 이/가
    Subject,
    /// 을/를
    Object,
    /// 과/와
    With,
    /// 으로/로, which takes the short form after ㄹ.
    Toward,
}

/// The final sound of a word.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    Vowel,
    Rieul,
    Consonant,
}

impl Josa {
    /// Returns the form that follows `word`.
    pub fn after(self, word: &str) -> &'static str {
        let ending = ending(word);
        let closed = ending != Ending::Vowel;
        match self {
            Self::Topic if closed => "은",
            Self::Topic => "는",
            Self::Subject if closed => "이",
            Self::Subject => "가",
            Self::Object if closed => "을",
            Self::Object => "를",
            Self::With if closed => "과",
            Self::With => "와",
            Self::Toward if ending == Ending::Consonant => "으로",
            Self::Toward => "로",
        }
    }

    /// Returns `word` with the particle appended.
    pub fn join(self, word: &str) -> String {
        format!("{word}{}", self.after(word))
    }
}

/// Returns the final sound of the last letter or digit of `word`, as pronounced in Korean.
fn ending(word: &str) -> Ending {
    let is_pronounced = |c: char| c.is_ascii_alphanumeric() || matches!(c, '가'..='힣');
    let word = word.trim_end_matches(|c| !is_pronounced(c));
    match word.chars().next_back() {
        Some(c @ '가'..='힣') => match (c as u32 - '가' as u32) % 28 {
            0 => Ending::Vowel,
            8 => Ending::Rieul,
            _ => Ending::Consonant,
        },
        // 영 일 삼 육 칠 팔 end in a consonant; 이 사 오 구 do not.
        Some('1' | '7' | '8') => Ending::Rieul,
        Some('0' | '3' | '6') => Ending::Consonant,
        Some(c) if c.is_ascii_alphabetic() => latin_ending(word),
        _ => Ending::Vowel,
    }
}

/// Returns the final sound of a word in Latin letters: a vowel for server (서버) and pod (파드), a
/// consonant for web (웹) and set (셋).
fn latin_ending(word: &str) -> Ending {
    let lower = word.to_ascii_lowercase();
    let mut back = lower.chars().rev().take_while(char::is_ascii_alphabetic);
    let is_vowel = |c: char| "aeiouy".contains(c);
    match (back.next(), back.next(), back.next()) {
        // A single letter is pronounced by its name: 엘, 알, 엠, 엔.
        (Some('r'), None, _) | (Some('l'), ..) => Ending::Rieul,
        (Some('m' | 'n'), ..) | (Some('g'), Some('n'), _) | (Some('p'), Some('p'), _) => {
            Ending::Consonant
        }
        // A final e is silent: table (테이블), zone (존), name (네임).
        (Some('e'), Some('l'), Some(_)) => Ending::Rieul,
        (Some('e'), Some('m' | 'n'), Some(vowel)) if is_vowel(vowel) => Ending::Consonant,
        // A stop closes the syllable after a short vowel (web, set, commit), but not after a long
        // one (heartbeat).
        (Some('b' | 'p' | 't' | 'k' | 'c'), Some(vowel), before)
            if is_vowel(vowel) && !before.is_some_and(is_vowel) =>
        {
            Ending::Consonant
        }
        _ => Ending::Vowel,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn particles_follow_the_sound() {
        let check = |josa: Josa, word, expected| assert_eq!(josa.join(word), expected);
        check(Josa::Topic, "노드", "노드는");
        check(Josa::Topic, "레플리카셋", "레플리카셋은");
        check(Josa::Subject, "파드", "파드가");
        check(Josa::Subject, "컨트롤 플레인", "컨트롤 플레인이");
        check(Josa::Object, "디플로이먼트", "디플로이먼트를");
        check(Josa::Object, "httpd.yaml", "httpd.yaml을");
        check(Josa::With, "node-2", "node-2와");
        check(Josa::Toward, "node-3", "node-3으로");
        check(Josa::Toward, "node-1", "node-1로");
        check(Josa::Toward, "서울", "서울로");
        check(Josa::Toward, "master-2", "master-2로");
        check(Josa::Object, "“web”", "“web”을");
        check(Josa::Subject, "apiserver", "apiserver가");
        check(Josa::Object, "ReplicaSet", "ReplicaSet을");
        check(Josa::Object, "MsgHeartbeat", "MsgHeartbeat를");
        check(Josa::Object, "NoSchedule", "NoSchedule을");
        check(Josa::Subject, "zone", "zone이");
        check(Josa::Subject, "app", "app이");
        check(Josa::Toward, "kubectl", "kubectl로");
        check(Josa::Subject, "c9v2m", "c9v2m이");
        check(Josa::Subject, "w7h5r", "w7h5r이");
        check(Josa::Topic, "", "는");
    }
}
