//! A teacher's tools: checking a lesson, handing in, the table of grades, and SCORM.

use orrery_view::grading::{Grade, GradeError, TaskState};

use crate::{Lang, Message, course};

crate::texts! {
    GOALS_TITLE = "What must the learner achieve?", "학습자가 달성해야 할 목표";
    GOALS_NOTE = "These goals come from your solution. Untick those that the learner may choose.",
        "풀이에서 뽑은 목표입니다. 학습자가 자유롭게 정해도 되는 항목은 체크를 해제하세요.";
    GOALS_DONE = "Write the lesson", "레슨 작성하기";

    CHECK = "Check", "검사";
    check_title(file: &str) = "Check {file}", "{file} 검사";
    CHECKING = "Playing the lesson, its solutions and its wrong attempts…",
        "레슨과 풀이, 오답을 차례로 실행하는 중…";
    CHECK_PASSED = "The lesson plays to its end, and every goal is reached.",
        "레슨이 끝까지 실행되고 목표에 모두 도달합니다.";
    check_tried(accepted: usize, refused: usize) =
        "Solutions accepted: {accepted}. Wrong attempts refused: {refused}. No other attempt was \
         tried, so add `also` and `wrong` lines for those that you expect.",
        "통과한 풀이는 {accepted}개, 걸러 낸 오답은 {refused}개입니다. 그 밖의 답은 시도하지 않았습니다. \
         예상되는 답은 `also`와 `wrong` 줄로 추가하세요.";
    check_failed(count: usize) = "The lesson does not pass. Errors: {count}",
        "검사를 통과하지 못했습니다. 오류 {count}개";
    NO_STEPS = "This script has no beat or task.", "이 스크립트에는 beat나 task가 없습니다.";
    answer_is(answer: &str) = "The cluster answers `{answer}`.", "클러스터의 답은 `{answer}`입니다.";
    line(line: u32) = "Line {line}", "{line}번째 줄";

    former_lesson(name: &str) = "{name} (a former lesson)", "{name}(이전 레슨)";
    HAND_IN = "Hand in to your teacher", "강사에게 제출";
    YOUR_NAME = "Your name", "이름";
    HAND_IN_NOTE = "The link and the file hold your name and everything that you did \
        here. Nothing is sent: give one of them to your teacher.",
        "링크와 파일에는 이름과 여기서 한 작업이 모두 담깁니다. 자동으로 전송되지 않으니 둘 중 \
         하나를 강사에게 전달하세요.";
    LINK = "Link to your work", "제출 링크";
    link_is_long(length: usize) =
        "The link has {length} characters. If a chat or a form cuts it, use the file.",
        "링크가 {length}자입니다. 메신저나 폼에서 잘리면 파일로 제출하세요.";
    hand_in_of(learner: &str) = "Hand-in of {learner}", "{learner}의 제출물";
    BACK_TO_GRADES = "Back to the table", "채점표로 돌아가기";

    GRADE_MENU = "Grade hand-ins…", "제출물 채점…";
    GRADE_TITLE = "Grade hand-ins", "제출물 채점";
    GRADE_NOTE = "Drop the learners' files here, or paste their links. Each attempt is replayed \
        against your copy of the lesson.",
        "학습자의 파일을 끌어다 놓거나 링크를 붙여 넣으세요. 각 풀이를 내 레슨 사본에서 다시 실행해 \
         채점합니다.";
    PASTE_LINKS = "Paste links", "링크 붙여넣기";
    PASTED = "pasted", "붙여넣기";
    ADD_LINKS = "Add", "추가";
    ADD_FILES = "Add files…", "파일 추가…";
    YOUR_COPY = "Your copy of the lesson", "채점 기준 레슨";
    CHOOSE_LESSON = "Choose a lesson, or drop its file", "레슨을 고르거나 레슨 파일을 놓으세요";
    OWN_LESSONS = "Your lessons", "내 레슨";
    graded(done: usize, all: usize) = "{done} of {all} done", "{all}개 중 {done}개 처리";
    too_many(max: usize) = "A table holds at most {max} hand-ins. The others were left out.",
        "채점표에는 제출물을 {max}개까지 넣을 수 있습니다. 나머지는 제외했습니다.";
    LEARNER = "Learner", "학습자";
    SOURCE = "File", "파일";
    TOTAL = "Total", "총점";
    NOTES = "Notes", "비고";
    NO_NAME = "(no name)", "(이름 없음)";
    task(number: usize) = "Task {number}", "과제 {number}";
    column(number: usize) = "Column {number}", "{number}열";
    NOT_REACHED = "Not reached", "미도달";
    NOT_SOLVED = "Not solved", "미완료";
    ADDED_LATER = "Added to the lesson later", "제출 이후에 추가된 과제";
    NOT_JUDGED = "Cannot be judged", "판정 불가";
    partly_solved(percent: u8) = "Partly, {percent}%", "일부 완료 {percent}%";
    CELL_OPENS = "A cell opens that attempt.", "칸을 누르면 그 풀이가 열립니다.";
    SAVE_CSV = "Save as CSV", "CSV로 저장";
    CLEAR = "Clear", "비우기";

    lesson_is_broken(error: &str) = "The lesson itself has an error, in line {error}",
        "레슨 자체에 오류가 있습니다(위치: {error}).";
    NO_TASKS = "The lesson has no task to grade.", "이 레슨에는 채점할 과제가 없습니다.";
    UNREAD = "This file was not read. It is empty, too large or not text, or came with too many others.",
        "파일을 읽지 못했습니다. 비어 있거나, 너무 크거나, 텍스트가 아니거나, 한 번에 넣은 파일이 너무 많습니다.";
    NOT_A_HAND_IN = "This is neither a hand-in nor a link to one.", "제출 파일도 제출 링크도 아닙니다.";
    NO_LINK = "This row has no link to a hand-in.", "이 행에는 제출 링크가 없습니다.";
    STORED_ON_DEVICE = "This address only names a session stored on the learner's device. Ask for \
        the link or the file from “Hand in to your teacher”.",
        "학습자의 기기에 저장된 세션을 가리키는 주소여서 풀이가 들어 있지 않습니다. ‘강사에게 제출’에서 \
         만든 링크나 파일로 다시 받으세요.";
    TRUNCATED = "The link is cut off or damaged. Ask for the file.",
        "링크가 잘렸거나 손상되었습니다. 파일로 다시 받으세요.";
    damaged(error: &str) = "The hand-in is damaged, in line {error}",
        "제출물이 손상되었습니다(위치: {error}).";
    NO_LESSON = "This session holds no readable attempt at a lesson.",
        "이 세션에는 읽을 수 있는 레슨 풀이가 없습니다.";
    other_lesson(title: &str) = "This hand-in is for another lesson: {title}",
        "다른 레슨의 제출물입니다: {title}";
    other_tasks(count: usize) = "The learner's copy has another number of tasks: {count}",
        "학습자의 레슨은 과제 수가 다릅니다: {count}개";
    ENDLESS = "This hand-in is too long to replay.", "너무 길어서 다시 실행할 수 없는 제출물입니다.";
    ENGINE_FAILED = "The simulation failed or did not end.", "시뮬레이션이 실패했거나 끝나지 않았습니다.";

    SCORM_MENU = "Pack lessons as SCORM…", "레슨을 SCORM으로 묶기…";
    SCORM_TITLE = "Pack lessons as SCORM", "레슨을 SCORM으로 묶기";
    SCORM_NOTE = "The package holds the playground and the lessons that you choose, and reports \
        each lesson as an objective. Open your own lessons in the editor to see them here.",
        "패키지에는 플레이그라운드와 선택한 레슨이 담기며, 레슨마다 학습 목표(objective)로 보고합니다. \
         직접 만든 레슨은 편집기에 열어 두면 여기에 나타납니다.";
    chosen(count: usize) = "Lessons chosen: {count}", "레슨 {count}개 선택";
    packing(done: u32, all: u32) = "Packing file {done} of {all}…", "파일 {all}개 중 {done}개 담는 중…";
    PACK = "Save the package", "패키지 저장";
    PACKED = "The package is saved.", "패키지를 저장했습니다.";
    pack_failed(error: &str) = "The package could not be made: {error}",
        "패키지를 만들지 못했습니다: {error}";
    cannot_pack(file: &str, error: &str) = "{file} cannot be packed. {error}",
        "{file}{은} 담을 수 없습니다. {error}";
    NOTHING_TO_SCORE = "It has no question or task to score.", "점수를 매길 질문이나 과제가 없습니다.";
}

/// Returns the text of a cell in the table of grades.
pub fn grade(grade: &Grade, lang: Lang) -> String {
    match grade.state {
        TaskState::NotReached => NOT_REACHED[lang].to_owned(),
        TaskState::Shown => course::OUTCOME_SHOWN[lang].to_owned(),
        TaskState::Unsolved if grade.percent == 0 => NOT_SOLVED[lang].to_owned(),
        TaskState::Unsolved => partly_solved(grade.percent).text(lang),
        TaskState::Undecided => NOT_JUDGED[lang].to_owned(),
        TaskState::AddedLater => ADDED_LATER[lang].to_owned(),
        TaskState::Solved => course::OUTCOME_SOLVED[lang].to_owned(),
    }
}

/// Says why a hand-in has no grades.
pub fn grade_error(error: &GradeError, lang: Lang) -> String {
    let message: Message = match error {
        GradeError::Lesson(error) => lesson_is_broken(error),
        GradeError::NoTasks => NO_TASKS.into(),
        GradeError::Unread => UNREAD.into(),
        GradeError::NotAHandIn => NOT_A_HAND_IN.into(),
        GradeError::Truncated => TRUNCATED.into(),
        GradeError::Damaged(error) => damaged(error),
        GradeError::NoLesson => NO_LESSON.into(),
        GradeError::OtherLesson(title) => other_lesson(&title[lang]),
        GradeError::OtherTasks(count) => other_tasks(*count),
        GradeError::Endless => ENDLESS.into(),
        GradeError::EngineFailed => ENGINE_FAILED.into(),
        GradeError::NoLink => NO_LINK.into(),
        GradeError::StoredOnDevice => STORED_ON_DEVICE.into(),
    };
    message.brief(lang)
}
