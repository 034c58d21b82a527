//! What a script tells its reader, beat by beat.
//!
//! ```text
//! beat You ask for three pods          a heading; what is done below it belongs to the beat
//! > Nobody says where they go.         its text, as many lines as it takes
//! show objects                         a view, or an object, to be looked at meanwhile
//! $ kubectl create deployment web --image=nginx --replicas=3
//! goal 3 pod/default status.phase is Running    what it comes to; time passes until it has
//! back to beat 1                       where that beat ended: what is done now goes another way
//! ```
//!
//! Words in both languages stand in `words en <<EOF` and `words ko <<EOF`: `# title`, then one
//! `## heading` with its text for each `beat`; what stands between them says what there is to see.
//! They may also be files beside the script, `spread.en.md` or `en.md` ([`with_words`]). A document
//! keeps beats with the moment at which each is told, as `told 0 21.3s#10432 HEADING`.

use super::document::moment;
use super::goal::{Goal, resource};
use super::words::Word;
use super::{Moment, Problem};
use orrery_bundle::LANGUAGES;
use orrery_bundle::escape;
pub use orrery_bundle::with_words;
use orrery_cluster::Time;

/// Views of the page that can be shown.
const VIEWS: [&str; 4] = ["placement", "network", "raft", "objects"];

/// One beat.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Beat {
    /// Its words, in English and in Korean.
    pub words: [Words; 2],
    /// What is to be looked at: views, and objects as `select` names them.
    pub show: Vec<String>,
    /// What it comes to.
    pub goals: Vec<Goal>,
    /// On which branch and when it is told, where a document says so.
    pub at: Option<(usize, Moment)>,
}

/// The words of a beat in one language.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Words {
    /// A few words.
    pub heading: String,
    /// Some sentences.
    pub text: String,
}

impl Beat {
    /// A beat with the same heading in both languages.
    pub fn new(heading: &str) -> Self {
        let words = Words { heading: heading.to_owned(), text: String::new() };
        Self { words: [words.clone(), words], ..Self::default() }
    }

    /// Calls it after what is done in it, where it has no heading.
    pub fn name_after(&mut self, done: &str) {
        for Words { heading, .. } in &mut self.words {
            if heading.is_empty() {
                done.trim_start_matches("$ ").clone_into(heading);
            }
        }
    }

    /// Adds a line to its text.
    pub fn say(&mut self, line: &str) {
        for Words { text, .. } in &mut self.words {
            text.extend([if text.is_empty() { "" } else { "\n" }, line]);
        }
    }

    /// Adds something to be looked at.
    pub fn look_at(&mut self, word: Word<'_>) -> Result<(), Problem> {
        if !VIEWS.contains(&word.text) {
            resource(word, word.text.split('/').next().unwrap_or_default())?;
        }
        self.show.push(word.text.to_owned());
        Ok(())
    }
}

/// Beats as a document has them.
pub fn written(titles: &[String; 2], beats: &[Beat], start: Time) -> String {
    let is_same = titles[0] == titles[1] && beats.iter().all(|it| it.words[0] == it.words[1]);
    let mut out = String::new();
    for Beat { words: [words, _], show, at, .. } in beats {
        let Some((branch, at)) = at else { continue };
        out += &format!("told {branch} {}", moment(start, *at));
        if is_same {
            out += format!(" {}", words.heading).trim_end();
            out.push('\n');
            out.extend(words.text.lines().map(|line| format!("> {line}\n")));
        } else {
            out.push('\n');
        }
        out.extend(show.iter().map(|show| format!("show {show}\n")));
    }
    for (at, language) in LANGUAGES.into_iter().enumerate().filter(|_| !is_same) {
        let section = |beat: &Beat| {
            let Words { heading, text } = &beat.words[at];
            format!("## {heading}\n\n{}\n\n", text.replace('\n', "\n\n"))
        };
        let text: String = beats.iter().map(section).collect();
        let text = format!("# {}\n\n{text}", titles[at]);
        out += &format!("words {language} {}\n", escape::text(&text));
    }
    out
}

/// The words of all beats in one language.
#[derive(Clone, Debug)]
pub struct Text {
    /// 0 for English, 1 for Korean.
    language: usize,
    /// The file it is from; empty where it stands in the script.
    file: String,
    /// The line of the script, or of the file, in which it begins.
    first: usize,
    text: String,
}

impl Text {
    /// The text that begins in line `first` of a script. It may be that of a file.
    pub fn new(
        language: Word<'_>,
        file: Option<Word<'_>>,
        first: usize,
        text: String,
    ) -> Result<Self, Problem> {
        let at = LANGUAGES.iter().position(|known| *known == language.text);
        let at = at.ok_or_else(|| language.problem("words are in en or in ko"))?;
        let first = if file.is_some() { 1 } else { first };
        let file = file.map(|file| escape::plain(file.text)).unwrap_or_default();
        Ok(Self { language: at, file, first, text })
    }

    /// Gives a script its title, and its beats their words.
    pub fn put(&self, titles: &mut [String; 2], beats: &mut [Beat]) -> Result<(), Problem> {
        let problem =
            |line, message| Err(Problem { file: self.file.clone(), line, column: 1, message });
        let mut found: Vec<Words> = Vec::new();
        for (line, text) in (self.first..).zip(self.text.lines()) {
            if let Some(title) = text.strip_prefix("# ") {
                title.trim().clone_into(&mut titles[self.language]);
                continue;
            }
            let Some(heading) = text.strip_prefix("##") else {
                found.last_mut().into_iter().for_each(|words| words.text.extend([text, "\n"]));
                continue;
            };
            if found.len() == beats.len() {
                let beats = beats.len();
                return problem(line, format!("{text:?}: one heading too many for {beats} beats"));
            }
            let heading = heading.trim_start_matches('#').trim().to_owned();
            found.push(Words { heading, text: String::new() });
        }
        if found.len() < beats.len() {
            let (headings, beats) = (found.len(), beats.len());
            let line = self.first + self.text.lines().count().saturating_sub(1);
            return problem(
                line,
                format!("{headings} headings such as `## Two more pods` for {beats} beats"),
            );
        }
        for (beat, words) in beats.iter_mut().zip(found) {
            // Lines are broken for those who write; whoever reads has their own width.
            let text = words.text.trim().split("\n\n").map(|part| part.replace('\n', " "));
            let text = text.collect::<Vec<_>>().join("\n");
            beat.words[self.language] = Words { text, ..words };
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::with_words;
    use crate::{Runner, Script, run};

    #[test]
    fn mistakes_say_what_would_be_right() {
        let check = |text: &str, expected: &str| {
            let problems = Script::parse(text).1;
            assert_eq!(problems.len(), 1, "{text}: {problems:?}");
            assert!(problems[0].to_string().starts_with(expected), "{}", problems[0]);
        };
        check("> a text\n", "1:1: \">\": a text belongs to a beat HEADING");
        check("goal pod/default/web\n", "1:1: \"goal\": this belongs to a beat HEADING");
        check("beat A\nshow nothing\n", "2:6: \"nothing\": there is no such kind");
        check("beat\nwords en <<EOF\n# T\nEOF\n", "3:1: 0 headings such as `## Two more");
        check("beat\nwords en <<EOF\n## A\n\n## B\nEOF\n", "5:1: \"## B\": one heading too many");
        check("beat\nwords en a.md <<EOF\n## A\n## B\nEOF\n", "a.md:2:1: \"## B\": one heading");
        check("beat\nwords fr <<EOF\n## A\nEOF\n", "2:7: \"fr\": words are in en or in ko");
        check("beat\nback to beat 1\n", "2:14: \"1\": no such beat has ended");
    }

    #[test]
    fn words_are_found_beside_a_script() {
        let script = "beat\n$ kubectl get pods";
        let read = |name: &str| match name {
            "a b/web.en.md" => Some("# A title\n\n## One\n\nText.\n".to_owned()),
            "a b/ko.md" => Some("# 제목\n\n## 하나\r\n\r\n글.".to_owned()),
            _ => None,
        };
        let (script, problems) = Script::parse(&with_words("a b/web.case", script, read));
        assert_eq!((problems, script.titles), (vec![], ["A title".into(), "제목".into()]));
        let words = script.beats[0].words.each_ref().map(|it| (&*it.heading, &*it.text));
        assert_eq!(words, [("One", "Text."), ("하나", "글.")]);
        assert_eq!(with_words("a b/web.case", "wait 1s\n", read), "wait 1s\n", "it tells nothing");
    }

    #[test]
    fn a_beat_is_not_over_before_its_last_command_is_seen() {
        let text = "cluster etcd\nmasters 3\nbeat A\nstop etcd m2\nbeat B\ngoal etcd/m2\n";
        let (script, problems) = Script::parse(&format!("{text}start etcd m2\n"));
        assert_eq!(problems, []);
        let mut runner = Runner::new(&script);
        for step in script.steps.iter().take_while(|step| step.source != "beat B") {
            runner.play(step);
        }
        let before = runner.session().cluster().moment();
        runner.play(script.steps.iter().find(|step| step.source == "beat B").unwrap());
        assert_eq!(runner.session().cluster().moment().position, before.position + 1);
    }

    #[test]
    fn a_goal_must_not_hold_before_its_beat() {
        let played = |goal: &str| {
            let text = format!("cluster bare\nbeat A\n$ kubectl create ns dev\ngoal {goal}\n");
            let transcript = run(&Script::parse(&text).0);
            transcript.differences().map(|(_, text)| text).collect::<Vec<_>>()
        };
        assert_eq!(played("namespace/dev"), [""; 0]);
        let [before] = &played("namespace/default")[..] else {
            panic!("it is there from the start")
        };
        assert!(before.contains("line 2: beat A") && before.contains("is so before it begins"));
    }
}
