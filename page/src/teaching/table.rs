//! The dialog with the table of learner by task.

use leptos::prelude::*;

use super::TeachingContext;
use super::grades::{LIBRARY, grade, open_attempt};
use super::{modal, open_grades};
use crate::dom;
use crate::player::button;
use crate::widgets::{Button, ButtonKind};
use crate::workspace::{Workspace, pick};
use orrery_i18n::{Lang, teaching as texts};
use orrery_ui_model::grades::{column_heading, csv, task_headings};
use orrery_view::course::Path;
use orrery_view::editor::ExampleGroup;
use orrery_view::grading::{Grade, GradeRow, GradedLesson, HAND_INS_MAX, Submission, TaskState};

pub fn grades_dialog(workspace: Workspace) -> AnyView {
    let cx: TeachingContext = workspace.cx.to();
    let lang = cx.lang.get_untracked();
    let grades = cx.teaching;
    let lesson = move || grades.lesson.get()?.ok();
    let done = move || grades.rows.with(Vec::len);
    let all = move || grades.hand_ins.with(Vec::len);
    let is_finished = move || done() > 0 && done() == all();
    let status = move || match grades.lesson.get() {
        Some(Err(error)) => texts::grade_error(&error, lang),
        _ if all() == 0 => String::new(),
        _ if is_finished() && grades.is_full.get() => texts::too_many(HAND_INS_MAX).text(lang),
        _ if is_finished() => {
            format!("{}. {}", texts::graded(done(), all()).text(lang), texts::CELL_OPENS[lang])
        }
        _ => texts::graded(done(), all()).text(lang),
    };
    let is_empty = Signal::derive(move || all() == 0);
    let is_unfinished = Signal::derive(move || !is_finished());
    let save = move |_| {
        let Some(lesson) = untrack(lesson) else { return };
        let submissions = grades.hand_ins.get_untracked();
        let text = grades.rows.with_untracked(|rows| csv(&lesson, &submissions, rows, lang));
        dom::save_text("grades.csv", &text);
    };
    let body = view! {
        <div class="teaching teaching--wide">
            <p class="keys__note">{texts::GRADE_NOTE[lang]}</p>
            {inputs(workspace, lang)}
            <label class="teaching__field">{texts::YOUR_COPY[lang]}{move || lessons(cx.to(), lang)}</label>
            <p id="grades-status" role="status">{status}</p>
            <progress
                aria-labelledby="grades-status"
                hidden=move || lesson().is_none() || done() == all()
                max=all
                value=done
            ></progress>
            {move || lesson().filter(|_| done() > 0).map(|lesson| table(cx.to(), &lesson, lang))}
            <div class="dialog__foot">
                <Button disabled=is_empty on_click=move |_| grades.clear()>
                    {texts::CLEAR[lang]}
                </Button>
                <Button kind=ButtonKind::Primary disabled=is_unfinished on_click=save>
                    {texts::SAVE_CSV[lang]}
                </Button>
            </div>
        </div>
    };
    modal(texts::GRADE_TITLE[lang].to_owned(), body.into_any())
}

/// Renders the field for links, and the button that picks files.
fn inputs(workspace: Workspace, lang: Lang) -> AnyView {
    let links = RwSignal::new(String::new());
    let add = move |_| {
        open_grades(workspace.cx.to(), vec![(texts::PASTED[lang].into(), links.get_untracked())]);
        links.set(String::new());
    };
    let is_blank = Signal::derive(move || links.with(|it| it.trim().is_empty()));
    let name = texts::PASTE_LINKS[lang];
    view! {
        <div class="teaching__row">
            <textarea
                rows="1"
                spellcheck="false"
                aria-label=name
                placeholder=name
                prop:value=links
                on:input=move |event| links.set(event_target_value(&event))
            ></textarea>
            <Button disabled=is_blank on_click=add>
                {texts::ADD_LINKS[lang]}
            </Button>
            {button(texts::ADD_FILES[lang], false, move || pick(workspace))}
        </div>
    }
    .into_any()
}

/// Renders the choice of the lesson that grades.
fn lessons(cx: TeachingContext, lang: Lang) -> AnyView {
    let grades = cx.teaching;
    let option = move |key: String, title: String| {
        let own = key.clone();
        let is_chosen = move || grades.chosen.get() == own;
        view! { <option value=key prop:selected=is_chosen>{title}</option> }.into_any()
    };
    let group = |title: String, options: Vec<AnyView>| {
        (!options.is_empty())
            .then(|| view! { <optgroup label=title>{options}</optgroup> }.into_any())
    };
    let own = grades.own.get().into_iter().map(|it| option(it.file.to_string(), it.file.into()));
    let mut groups = vec![
        Some(option(String::new(), texts::CHOOSE_LESSON[lang].to_owned())),
        group(texts::OWN_LESSONS[lang].to_owned(), own.collect()),
    ];
    let of_library = |it: &ExampleGroup| {
        let options = it.examples.iter().map(|entry| {
            option(format!("{LIBRARY}{}", entry.id), entry.title[lang].replace('`', ""))
        });
        // A merged lesson's hand-ins are graded against its frozen copy.
        let merged = it.examples.iter().flat_map(|entry| &entry.merged);
        let merged = merged
            .map(|name| option(format!("{LIBRARY}{name}"), texts::former_lesson(name).text(lang)));
        group(it.title[lang].to_string(), options.chain(merged).collect())
    };
    cx.store.examples.with(|all| {
        groups.extend(all.iter().filter(|it| Path::of_group(it.id).is_some()).map(of_library));
    });
    let choose = move |event: web_sys::Event| {
        grades.choose(event_target_value(&event).into());
        grade(cx);
    };
    view! { <select id="grades-lesson" on:change=dom::while_mounted(choose)>{groups}</select> }
        .into_any()
}

fn table(cx: TeachingContext, lesson: &GradedLesson, lang: Lang) -> AnyView {
    let mut head = vec![texts::LEARNER[lang].to_owned()];
    head.extend(task_headings(lesson, lang));
    head.push(texts::TOTAL[lang].to_owned());
    let columns = head.len() - 1;
    let head = head.into_iter().map(|text| view! { <th scope="col">{text}</th> }).collect_view();
    let form_columns = cx.teaching.hand_ins.with(|all| Submission::columns(all));
    let form_head = form_columns.iter().map(|column| {
        let text = form_text(column_heading(column, lang));
        view! { <th scope="col">{text}</th> }.into_any()
    });
    let form_head: Vec<AnyView> = form_head.collect();
    let row = |(row, submission): (&GradeRow, &Submission)| {
        let form_cells = form_columns.iter().map(|column| {
            let text = form_text(submission.cell(column).to_owned());
            view! { <td>{text}</td> }.into_any()
        });
        let form_cells: Vec<AnyView> = form_cells.collect();
        let cells = match &row.grades {
            Ok(grades) => {
                let total = format!("{}%", row.percent().unwrap_or(0));
                let cells: Vec<AnyView> = grades.iter().map(|it| cell(cx, it, lang)).collect();
                view! { {cells}<td>{total}</td> }.into_any()
            }
            Err(error) => {
                let text = texts::grade_error(error, lang);
                view! { <td class="teaching__error" colspan=columns>{text}</td> }.into_any()
            }
        };
        let name = if row.learner.is_empty() { texts::NO_NAME[lang] } else { &row.learner };
        view! { <tr><th scope="row">{name.to_owned()}<small>{row.source.clone()}</small></th>{cells}{form_cells}</tr> }
    };
    let rows = cx.teaching.hand_ins.with(|submissions| {
        cx.teaching.rows.with(|rows| rows.iter().zip(submissions).map(row).collect_view())
    });
    view! {
        <div class="teaching__scroll" tabindex="0" role="region" aria-labelledby="dialog-title">
            <table class="teaching__table"><thead><tr>{head}{form_head}</tr></thead><tbody>{rows}</tbody></table>
        </div>
    }
    .into_any()
}

/// Renders a heading or a cell that came from a form.
fn form_text(text: String) -> AnyView {
    view! { <div class="teaching__form-text">{text}</div> }.into_any()
}

fn cell(cx: TeachingContext, grade: &Grade, lang: Lang) -> AnyView {
    let text = texts::grade(grade, lang);
    let class = match grade.state {
        TaskState::NotReached | TaskState::AddedLater => {
            return view! { <td>{text}</td> }.into_any();
        }
        TaskState::Solved => "teaching__grade teaching__grade--solved",
        TaskState::Unsolved if grade.percent > 0 => "teaching__grade teaching__grade--partly",
        TaskState::Unsolved | TaskState::Shown | TaskState::Undecided => "teaching__grade",
    };
    let attempt = grade.attempt.clone();
    let open = move |_| open_attempt(cx, attempt.clone());
    view! { <td><button type="button" class=class on:click=open>{text}</button></td> }.into_any()
}
