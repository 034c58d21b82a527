//! The HTML of a lesson's page and of the index.
//!
//! Invariant: a challenge shows nothing after its goals until the reader opens it.

use std::collections::BTreeMap;

use orrery_bundle::LANGUAGES;

use super::INDEX;
use super::choices::{commands, without_keys};
use super::picture::Picture;
use super::text::{Block, Step, Text, escape, inline, plain, prose};
use crate::library::{Group, Lesson};

/// The placeholder for a value that only a running cluster can give.
const ANSWER: &str = "{answer}";

/// The pages of one language.
pub struct Site {
    /// An index into `LANGUAGES`.
    pub language: usize,
    /// The lessons' pictures, by name.
    pub pictures: BTreeMap<String, Picture>,
}

impl Site {
    /// Returns the page of a lesson.
    pub fn lesson(&self, group: &Group<'_>, lesson: &Lesson<'_>) -> String {
        let text = Text::parse(lesson.markdown[self.language]);
        let action = match group.has_challenges() {
            true => self.pick("Start the challenge", "챌린지 시작하기"),
            false => self.pick("Start the lesson", "레슨 시작하기"),
        };
        let code = LANGUAGES[self.language];
        let name = lesson.name;
        let run = format!("<a class=\"run\" href=\"../?lang={code}#example={name}\">{action}</a>");
        let note = self.pick(
            "It runs on a simulated cluster in your browser, with nothing to install.",
            "브라우저 안의 시뮬레이션 클러스터에서 실행되므로 설치할 것이 없습니다.",
        );
        let describe =
            |it: &Picture| it.element(&format!(r#"role="img" aria-label="{}""#, it.label));
        let picture = self.pictures.get(name).map(describe);
        let body = format!(
            "<div class=\"intro\"><div>\n<p class=\"group\">{}</p>\n<h1>{}</h1>\n{}{run}\n\
             <p class=\"note\">{note}</p>\n</div>{}</div>\n{}<p class=\"end\">{run}</p>\n",
            escape(group.title[self.language]),
            inline(text.title),
            prose(&text.summary),
            picture.unwrap_or_default(),
            self.steps(&text.steps, &commands(lesson.script), group.has_challenges()),
        );
        self.document(name, text.title, text.description(), &body)
    }

    /// Returns the page that lists the lessons.
    pub fn index(&self, groups: &[Group<'_>]) -> String {
        let title = self.pick("Kubernetes lessons", "쿠버네티스 레슨");
        let about = self.pick(
            "Read a lesson here, or run it on a cluster that you can pause, rewind and break.",
            "레슨을 여기서 읽거나, 멈추고 되감고 고장 낼 수 있는 클러스터에서 실행해 보세요.",
        );
        let mut body = format!("<h1>{title}</h1>\n<p>{about}</p>\n");
        for group in groups {
            let title = escape(group.title[self.language]);
            let kind =
                if group.has_challenges() { self.pick("Challenges: ", "챌린지: ") } else { "" };
            let cards: String = group.lessons.iter().map(|lesson| self.card(lesson)).collect();
            body += &format!("<h2>{kind}{title}</h2>\n<ul class=\"cards\">\n{cards}</ul>\n");
        }
        self.document(INDEX, title, about, &body)
    }

    fn card(&self, lesson: &Lesson<'_>) -> String {
        let text = Text::parse(lesson.markdown[self.language]);
        let picture = self.pictures.get(lesson.name).map(|it| it.element("aria-hidden=\"true\""));
        format!(
            "<li>{}<div><a href=\"{}.{}.html\">{}</a>{}</div></li>\n",
            picture.unwrap_or_default(),
            lesson.name,
            LANGUAGES[self.language],
            inline(text.title),
            prose(&text.summary),
        )
    }

    fn steps(&self, steps: &[Step<'_>], commands: &[&str], is_challenge: bool) -> String {
        let mut html = String::new();
        // The explanation of a challenge's task, and the steps after it, give its cause away.
        let mut debrief: Option<String> = None;
        for (at, step) in steps.iter().enumerate() {
            let number = at + 1;
            let command = commands.get(at).copied().unwrap_or_default();
            let heading = format!("<h2><span>{number}</span> {}</h2>", inline(step.heading));
            let (exercise, mut explanation) = self.parts(step, command, is_challenge);
            let is_task = step.parts.iter().any(|(name, _)| *name == "Goals");
            let starts_debrief = is_challenge && is_task && debrief.is_none();
            let hidden = starts_debrief.then(|| std::mem::take(&mut explanation));
            *debrief.as_mut().unwrap_or(&mut html) += &format!(
                "<section class=\"step\">\n{heading}\n{}{exercise}{explanation}</section>\n",
                prose(&step.blocks)
            );
            debrief = debrief.or(hidden);
        }
        if let Some(debrief) = debrief.filter(|debrief| !debrief.is_empty()) {
            let title = self.pick("Debrief (reveals the cause)", "해설(원인 포함)");
            html += &details("debrief", title, &debrief);
        }
        html
    }

    /// Returns a step's question, goals and hints, and then its explanation and recap.
    fn parts(&self, step: &Step<'_>, command: &str, hides_hints: bool) -> (String, String) {
        let mut exercise = String::new();
        let mut explanation = String::new();
        let mut hints = 0;
        for (name, blocks) in &step.parts {
            let content = prose(blocks);
            let needs_answer = |block: &Block| block.text().contains(ANSWER);
            match *name {
                "Ask" => {
                    let question = prose(&without_keys(blocks, command, self.language));
                    exercise += &part("ask", self.pick("Predict", "예측해 보기"), &question);
                }
                "Goals" => exercise += &part("goals", self.pick("Goals", "목표"), &content),
                // Only an attempt can fail.
                name if name.starts_with("Fails ") => {}
                name if name == "Hint" || name.starts_with("Hint ") => {
                    hints += 1;
                    let title = format!("{} {hints}", self.pick("Hint", "힌트"));
                    exercise += &if hides_hints { details } else { part }("hint", &title, &content);
                }
                "Why" if blocks.iter().any(needs_answer) => {}
                "Why" => explanation += &part("why", self.pick("Why", "이유"), &content),
                "Recap" => explanation += &part("recap", self.pick("Recap", "정리"), &content),
                other => exercise += &part("text", &inline(other), &content),
            }
        }
        (exercise, explanation)
    }

    /// Returns the page `name`. Its `og:image` is a PNG, because link previews do not support SVG.
    fn document(&self, name: &str, title: &str, description: &str, body: &str) -> String {
        let title = plain(title);
        let description = plain(description);
        let code = LANGUAGES[self.language];
        let other = LANGUAGES[1 - self.language];
        let (locale, switch) = self.pick(("en_US", "한국어"), ("ko_KR", "English"));
        let all = self.pick("All lessons", "모든 레슨");
        let (kind, class) =
            if name == INDEX { ("website", "index") } else { ("article", "lesson") };
        format!(
            r#"<!doctype html>
<html lang="{code}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title} · Orrery</title>
<meta name="description" content="{description}">
<meta property="og:type" content="{kind}">
<meta property="og:site_name" content="Orrery">
<meta property="og:locale" content="{locale}">
<meta property="og:title" content="{title}">
<meta property="og:description" content="{description}">
<meta property="og:image" content="../embed/card.png">
<meta name="twitter:card" content="summary_large_image">
<link rel="alternate" hreflang="{other}" href="{name}.{other}.html">
<link rel="icon" href="../icon.svg">
<link rel="stylesheet" href="lesson-page.css">
</head>
<body class="{class}">
<nav><a href="../?lang={code}">Orrery</a> <a href="{INDEX}.{code}.html">{all}</a>
<a href="{name}.{other}.html" lang="{other}" hreflang="{other}">{switch}</a></nav>
<main>
{body}</main>
</body>
</html>
"#
        )
    }

    fn pick<T>(&self, english: T, korean: T) -> T {
        if self.language == 0 { english } else { korean }
    }
}

fn part(class: &str, title: &str, content: &str) -> String {
    format!("<div class=\"{class}\"><h3>{title}</h3>\n{content}</div>\n")
}

fn details(class: &str, title: &str, content: &str) -> String {
    format!("<details class=\"{class}\"><summary>{title}</summary>\n{content}</details>\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    const LESSON: &str = "# Title\n\nSummary\n\n## Task\n\nSymptom\n\n### Goals\n\n- Goal-1\n\n\
                          ### Hint\n\nClue\n\n### Why\n\nCause\n\n## Afterwards\n\n### Ask\n\n\
                          Question\n\n- `1` Choice\n\n### Why\n\nIt is {answer}.\n\nSpoiler\n\n\
                          ### Recap\n\n- Moral\n";

    fn page(id: &str, markdown: &str) -> String {
        let lessons =
            vec![Lesson { name: "a", merged: Vec::new(), script: "", markdown: [markdown; 2] }];
        let groups = [Group { id, title: [markdown; 2], lessons }];
        let site = Site { language: 1, pictures: BTreeMap::new() };
        let group = Group { id, title: ["Group"; 2], lessons: Vec::new() };
        let index = if id == INDEX { site.index(&groups) } else { String::new() };
        site.lesson(&group, &groups[0].lessons[0]) + &index
    }

    #[test]
    fn a_lesson_has_every_part_except_one_that_needs_the_answer() {
        let html = page("course-a", LESSON);
        let words = "Title Summary Symptom Goal-1 Clue Cause Afterwards Question Choice Moral";
        assert!(words.split(' ').all(|word| html.contains(word)), "{html}");
        assert!(!html.contains("Spoiler") && !html.contains("<details"), "{html}");
        assert!(html.contains("href=\"../?lang=ko#example=a\""), "{html}");
    }

    #[test]
    fn a_challenge_hides_its_hints_and_everything_after_its_task() {
        let html = page("challenges-a", LESSON);
        let pieces = html.split("<details class=");
        let visible: String = pieces.filter_map(|it| it.rsplit("</details>").next()).collect();
        assert!(visible.contains("Symptom") && visible.contains("Goal-1"), "{visible}");
        for word in ["Clue", "Cause", "Afterwards", "Question", "Moral"] {
            assert!(html.contains(word) && !visible.contains(word), "{word}: {html}");
        }
    }

    #[test]
    fn a_numbered_hint_is_hidden_like_any_and_a_failure_is_left_out() {
        let lesson = LESSON.replace("### Hint", "### Fails 1\n\n{found}\n\n### Hint 1");
        assert_eq!(page("challenges-a", &lesson), page("challenges-a", LESSON));
    }

    #[test]
    fn a_choice_shows_its_value_unless_the_command_made_it_up() {
        let script = "task\nbeat\nask $ test -f a && echo kept || echo removed\n\
                      beat\nask $ test -f a && echo yes || echo no\n\
                      beat\nask $ kubectl get pods -o name\nbeat\nask ? pod/default\n";
        let markdown = "# T\n## A\n## B\n### Ask\n- `removed` Gone\n- `other` Moved\n- `kept`\n\
                        ## C\n### Ask\n- `yes` There\n- `no` Lost\n\
                        ## D\n### Ask\n- `web` One\n## E\n### Ask\n- `2` Two\n";
        let lesson = Lesson { name: "a", merged: Vec::new(), script, markdown: [markdown; 2] };
        let group = Group { id: "course-a", title: ["Group"; 2], lessons: Vec::new() };
        let site = Site { language: 1, pictures: BTreeMap::new() };
        let html = site.lesson(&group, &lesson);
        for item in [
            "Gone",
            "Moved",
            "<code>kept</code>",
            "<strong>예.</strong> There",
            "<strong>아니요.</strong> Lost",
            "<code>web</code> One",
            "<code>2</code> Two",
        ] {
            assert!(html.contains(&format!("<li>{item}</li>")), "{item}: {html}");
        }
    }

    #[test]
    fn text_never_becomes_markup() {
        let text = "<b>\"&x `<b>`";
        let lines = ["# ", "", "## ", "", "- ", "### ", "### Hint\n", "### Why\n", "```\n"];
        let html = page(INDEX, &lines.map(|start| format!("{start}{text}\n\n")).concat());
        assert!(!html.contains("<b>") && !html.contains("&x"), "{html}");
        assert!(html.contains("og:title\" content=\"&lt;b&gt;&quot;&amp;x &lt;b&gt;\">"), "{html}");
    }
}
