//! Line ends and the byte order mark, which an edit keeps.

use orrery_api::Value;
use orrery_manifest::read;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// Edits a text as if it had LF line ends and no byte order mark.
pub(crate) fn keeping(text: &str, edit: &dyn Fn(&str) -> Option<String>) -> Option<String> {
    if let Some(rest) = text.strip_prefix(BYTE_ORDER_MARK) {
        return Some(format!("{BYTE_ORDER_MARK}{}", keeping(rest, edit)?));
    }
    if text.contains("\r\n") {
        return Some(with_returns(text, &edit(&text.replace("\r\n", "\n"))?));
    }
    if text.contains('\n') || !text.contains('\r') {
        return edit(text);
    }
    // kubectl splits documents only at line feeds.
    let edited = edit(&text.replace('\r', "\n"))?;
    Some(edited.replace('\n', "\r")).filter(|it| values(it) == values(&edited))
}

/// Ends the changed lines with CR LF, and the others as they end in `old`.
fn with_returns(old: &str, new: &str) -> String {
    let old: Vec<&str> = old.split_inclusive('\n').collect();
    let new: Vec<&str> = new.split_inclusive('\n').collect();
    let plain: Vec<String> = old.iter().map(|it| it.replace("\r\n", "\n")).collect();
    let plain: Vec<&str> = plain.iter().map(String::as_str).collect();
    let piece = |block: &orrery_diff::Block| match block.same {
        true => old[block.old.clone()].concat(),
        false => new[block.new.clone()].concat().replace('\n', "\r\n"),
    };
    orrery_diff::blocks(&plain, &new).iter().map(piece).collect()
}

/// Returns the documents of a valid text.
pub(crate) fn values(text: &str) -> Option<Vec<Value>> {
    let (documents, None) = read(text) else { return None };
    Some(documents.into_iter().map(|it| it.value).collect())
}
