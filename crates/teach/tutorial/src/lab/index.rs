//! Parses a lab's `index.json`. Fields that only arrange the platform's own window are ignored.

use orrery_api::Value;
use orrery_i18n::{Message, lab as texts};
use orrery_terminal::ROOT_HOME;
use orrery_userland::files::absolute_path;

use super::PartKind;

/// The paths of a lab's files start at the top of its repository.
pub(super) struct Index {
    pub title: String,
    pub description: String,
    pub backend: String,
    pub parts: Vec<PartFiles>,
    pub assets: Vec<AssetRule>,
}

pub(super) struct PartFiles {
    pub kind: PartKind,
    pub title: String,
    pub text: Option<String>,
    /// Katacoda's solution, which is folded below the text.
    pub answer: Option<String>,
    pub background: Vec<String>,
    pub foreground: Vec<String>,
    pub check: Option<String>,
}

pub(super) struct AssetRule {
    pub is_on_worker: bool,
    /// The name or the pattern, from the folder `assets`.
    pub name: String,
    /// The same, from the top of the repository.
    pub source: String,
    /// The absolute path of the folder on the machine.
    pub target: String,
    pub mode: String,
}

/// A value of the index, with its place there.
struct Field<'a> {
    value: &'a Value,
    place: String,
}

impl<'a> Field<'a> {
    fn require(&self, is_right: bool, expected: &str) -> Result<(), Message> {
        match is_right || self.value.is_null() {
            true => Ok(()),
            false => Err(texts::wrong_type(&self.place, expected)),
        }
    }

    fn at(&self, key: &str) -> Result<Self, Message> {
        self.require(self.value.as_map().is_some(), "object")?;
        let parent = self.place.trim_start_matches('.');
        let place = if parent.is_empty() { key.to_owned() } else { format!("{parent}.{key}") };
        Ok(Self { value: self.value.at(key), place })
    }

    fn items(&self) -> Result<Vec<Self>, Message> {
        self.require(matches!(self.value, Value::List(_)), "array")?;
        let item = |(at, value)| Self { value, place: format!("{}[{at}]", self.place) };
        Ok(self.value.items().iter().enumerate().map(item).collect())
    }

    /// Returns the text, which is empty for an absent field.
    fn text(&self) -> Result<&'a str, Message> {
        self.require(self.value.as_str().is_some(), "string")?;
        Ok(self.value.text())
    }

    /// Returns the path that the field names below `folder`, unless it is absent.
    fn path(&self, folder: &str) -> Result<Option<String>, Message> {
        let name = self.text()?.trim();
        let mut segments = Vec::new();
        for segment in folder.split('/').chain(name.split(['/', '\\'])) {
            match segment {
                "" | "." => {}
                ".." if segments.pop().is_some() => {}
                ".." => return Err(texts::leaves_repository(&self.place)),
                _ => segments.push(segment),
            }
        }
        Ok((!name.is_empty()).then(|| segments.join("/")))
    }
}

impl Index {
    /// Parses the index of the lab in `folder`.
    pub(super) fn parse(text: &str, folder: &str) -> Result<Self, Message> {
        let value = orrery_manifest::parse_json(text)
            .map_err(|error| texts::bad_json(error.at.line, error.at.column, &error.message))?;
        let top = Field { value: &value, place: ".".to_owned() };
        let details = top.at("details")?;
        let mut parts = vec![part(&details.at("intro")?, PartKind::Intro, folder)?];
        for step in details.at("steps")?.items()? {
            parts.push(part(&step, PartKind::Step, folder)?);
        }
        if parts.len() == 1 && parts[0].text.is_none() {
            return Err(texts::NO_STEPS.into());
        }
        let finish = part(&details.at("finish")?, PartKind::Finish, folder)?;
        parts.extend(finish.text.is_some().then_some(finish));
        Ok(Self {
            title: top.at("title")?.text()?.to_owned(),
            description: top.at("description")?.text()?.to_owned(),
            backend: top.at("backend")?.at("imageid")?.text()?.to_owned(),
            parts,
            assets: asset_rules(&details.at("assets")?, folder)?,
        })
    }
}

fn part(field: &Field<'_>, kind: PartKind, folder: &str) -> Result<PartFiles, Message> {
    let path = |key: &str| field.at(key)?.path(folder);
    Ok(PartFiles {
        kind,
        title: field.at("title")?.text()?.to_owned(),
        text: path("text")?,
        answer: path("answer")?,
        // The second names are Katacoda's.
        background: path("background")?.into_iter().chain(path("courseData")?).collect(),
        foreground: path("foreground")?.into_iter().chain(path("code")?).collect(),
        check: path("verify")?,
    })
}

fn asset_rules(hosts: &Field<'_>, folder: &str) -> Result<Vec<AssetRule>, Message> {
    let mut rules = Vec::new();
    for (host, _) in hosts.value.as_map().into_iter().flat_map(|it| it.iter()) {
        for entry in hosts.at(host)?.items()? {
            let file = entry.at("file")?;
            let Some(source) = file.path(&format!("{folder}/assets"))? else { continue };
            let target = entry.at("target")?.text()?;
            let in_home = target.strip_prefix('~').or(target.strip_prefix("$HOME"));
            let target = in_home.map_or(target, |rest| rest.trim_start_matches('/'));
            rules.push(AssetRule {
                is_on_worker: matches!(host.as_str(), "host02" | "node01"),
                name: file.text()?.trim().to_owned(),
                source,
                target: absolute_path(ROOT_HOME, target),
                mode: entry.at("chmod")?.text()?.to_owned(),
            });
        }
    }
    Ok(rules)
}
