//! Masks the fields of an object that hold free text: variables, commands, files and annotations.

use super::Placeholders;
use super::scan::{CommandLine, Scanner, is_opaque, is_pointer, names_credential, names_password};
use orrery_api::{Step, Value, base64};
use orrery_images::Image;

/// What the strings below a field are.
#[derive(Clone, Copy, PartialEq)]
enum Content {
    /// Names and other values that Kubernetes itself reads.
    Structure,
    /// Variables, whose names tell what they hold.
    Variables,
    /// Other text, in which only the plainest names do.
    Text,
    Binary,
}

impl Content {
    fn of(field: &str) -> Self {
        match field {
            "data" | "stringData" | "env" | "httpHeaders" => Self::Variables,
            "annotations" | "args" | "command" | "mountOptions" | "options" | "parameters"
            | "repository" | "volumeAttributes" => Self::Text,
            "binaryData" => Self::Binary,
            _ => Self::Structure,
        }
    }
}

pub(super) struct Masker<'a> {
    scanner: &'a Scanner,
    placeholders: &'a mut Placeholders,
    path: Vec<Step>,
    /// The command, or else the image, of the container that is being visited.
    program: String,
    /// Whether Orrery simulates that container's image, which then reads its variables.
    is_run: bool,
    masked: Vec<Vec<Step>>,
}

impl<'a> Masker<'a> {
    /// Masks an object, and returns the paths of the fields that have changed.
    pub(super) fn mask(
        object: &mut Value,
        scanner: &'a Scanner,
        placeholders: &'a mut Placeholders,
    ) -> Vec<Vec<Step>> {
        let mut masker = Self {
            scanner,
            placeholders,
            path: Vec::new(),
            program: String::new(),
            is_run: false,
            masked: Vec::new(),
        };
        masker.visit(object, "", Content::Structure);
        masker.masked
    }

    fn visit(&mut self, value: &mut Value, name: &str, content: Content) {
        match value {
            Value::Map(_) => self.visit_map(value, name, content),
            Value::List(_) => self.visit_list(value, name, content),
            _ if content == Content::Structure => {}
            Value::Str(_) => {
                let text = self.without_passwords(value.text(), name, content);
                self.replace(value, text.into());
            }
            // It stays invalid.
            Value::Int(_) | Value::Float(_) if names_credential(name) => {
                self.replace(value, 0.into())
            }
            _ => {}
        }
    }

    fn visit_map(&mut self, map: &mut Value, field: &str, content: Content) {
        if let Some(image) = map.at("image").as_str() {
            self.program = map.at("command").items().first().map_or(image, Value::text).to_owned();
            self.is_run = Image::find(image).is_some();
        }
        let own_name = map.at("name").clone();
        for (key, value) in map.make_map().iter_mut() {
            self.path.push(Step::Key(key.clone()));
            match (key.as_str(), content) {
                ("labels" | "matchLabels" | "nodeSelector" | "selector", Content::Structure) => {}
                ("path", _) if field == "httpGet" => self.visit(value, key, Content::Text),
                (_, Content::Structure) => self.visit(value, key, Content::of(key)),
                ("valueFrom", _) => {}
                _ if key.starts_with("orrery.sim/") => {}
                ("name", _) if field == "env" => {
                    // The API server's refusal would quote `name: KEY=VALUE`.
                    let start = value.text().find('=').map(|at| at + 1);
                    start.into_iter().for_each(|start| self.mask_from(value, start));
                }
                (_, _) if key != "name" && ["env", "httpHeaders"].contains(&field) => {
                    self.visit(value, own_name.as_str().unwrap_or(key), content);
                }
                _ => self.visit(value, key, content),
            }
            self.path.pop();
        }
    }

    fn visit_list(&mut self, list: &mut Value, field: &str, content: Content) {
        let starts = self.password_starts(list, field);
        for (at, item) in list.make_list().iter_mut().enumerate() {
            self.path.push(Step::Index(at));
            match starts.get(at) {
                Some(Some(start)) => self.mask_from(item, *start),
                _ => self.visit(item, field, content),
            }
            self.path.pop();
        }
    }

    /// Returns where a password starts in each word of a command.
    fn password_starts(&self, words: &Value, field: &str) -> Vec<Option<usize>> {
        let mut command = CommandLine::default();
        match field {
            "args" => _ = command.next_word(&self.program),
            "command" => {}
            _ => return Vec::new(),
        }
        let mut starts = Vec::new();
        for word in words.items().iter().map(Value::text) {
            let flag = word.split_once('=').map(|(flag, _)| flag);
            let flag =
                flag.filter(|it| it.starts_with('-') && !it.contains(' ') && names_password(it));
            let start = command.next_word(word).or(flag.map(|it| it.len() + 1));
            starts.push(start.filter(|at| self.may_be_password(&word[*at..])));
        }
        starts
    }

    fn may_be_password(&self, text: &str) -> bool {
        // No shell reads a whole value, so `$a_b` is no reference here.
        let is_literal = text.starts_with(['$', '`'])
            && !text.contains(['(', '{'])
            && text.contains(char::is_lowercase);
        is_literal || !self.scanner.is_harmless(text) && !text.starts_with("http://")
    }

    /// Returns whether all of a value is secret.
    fn is_secret(&self, text: &str, name: &str, content: Content) -> bool {
        let is_in_env = self.path.contains(&Step::Key("env".into()));
        let is_file = !is_in_env && text.trim_end().contains('\n');
        match content {
            _ if !self.may_be_password(text) => false,
            Content::Variables if !is_file => {
                let is_unread = is_in_env && !self.is_run;
                let classes = [char::is_lowercase, char::is_uppercase, char::is_numeric];
                let is_mixed = classes.iter().all(|it| text.contains(it));
                names_credential(name)
                    || (is_unread || is_mixed) && !is_pointer(name) && is_opaque(text)
            }
            // An annotation such as `nginx.ingress.kubernetes.io/auth-secret` names a Secret.
            _ => names_password(name) && !name.contains("kubernetes.io/"),
        }
    }

    fn without_passwords(&mut self, text: &str, name: &str, content: Content) -> String {
        if content == Content::Binary && base64::decode(text).is_ok() {
            return base64::encode_text(&self.placeholders.of(text));
        }
        if self.is_secret(text, name, content) {
            return self.placeholders.of(text);
        }
        let mut masked = String::new();
        let mut done = 0;
        for span in self.scanner.find(text) {
            masked += &text[done..span.start];
            done = span.end;
            masked += &self.placeholders.of(&text[span]);
        }
        masked + &text[done..]
    }

    fn mask_from(&mut self, value: &mut Value, start: usize) {
        let (kept, password) = value.text().split_at(start);
        let text = format!("{kept}{}", self.placeholders.of(password));
        self.replace(value, text.into());
    }

    fn replace(&mut self, value: &mut Value, new: Value) {
        if *value != new {
            *value = new;
            self.masked.push(self.path.clone());
        }
    }
}
