//! The table of template functions, and those that Helm itself adds or that need the context.
//!
//! Models helm/pkg/engine/{funcs,files}.go and Masterminds/sprig. A function that is in the table
//! and has no code here or in the sibling modules says that it is not simulated when it is called.
//!
//! Departures: times, versions and `.Values` have only their common methods, and the result of
//! `semver` prints as it was given.

use super::{CHART_MESSAGE, Failure, Functions, NO_VALUE, Returned};
use super::{collections, data, dates, numbers, strings, toml, urls};
use crate::semver::{self, Version};
use crate::{regexp, values};
use orrery_api::{Fields, Value, base64, quote};
use orrery_cli_runtime::printers::go_template::{Library, Runtime, TemplateValue};
use orrery_sim::budget::check_size;
use orrery_sim::{Printout, declined, wrap};
use orrery_userland::glob;

const TABLE: &str = "include:sa tpl:sa required:sa fail:s lookup:ssss getHostByName:s \
    toYaml:a mustToYaml:a toYamlPretty:a Values.AsMap: Values.YAML: \
    fromYaml:s fromYamlArray:s toJson:a mustToJson:a toRawJson:a \
    mustToRawJson:a toPrettyJson:a mustToPrettyJson:a fromJson:s mustFromJson:s fromJsonArray:s \
    files.Get:s files.GetBytes:s files.Glob:s files.Lines:s files.AsConfig: files.AsSecrets: \
    VersionSet.Has:s KubeVersion.Version: KubeVersion.GitVersion: KubeVersion.String: \
    KubeVersion.Major: KubeVersion.Minor: semver:s semverCompare:ss Version.Major: Version.Minor: \
    Version.Patch: Version.Prerelease: Version.Original: Version.String: Version.Compare:a \
    now: date:sa dateInZone:sas htmlDate:a unixEpoch:a Time.Unix: Time.UTC: Time.Format:s \
    randAlphaNum:i randAlpha:i randNumeric:i randAscii:i randBytes:i randInt:ii uuidv4: \
    upper:s lower:s title:s untitle:s trim:s trimAll:ss trimPrefix:ss trimSuffix:ss nospace:s \
    repeat:is substr:iis trunc:is abbrev:is contains:ss hasPrefix:ss hasSuffix:ss indent:is \
    nindent:is replace:sss plural:ssi snakecase:s kebabcase:s camelcase:s b64enc:s b64dec:s \
    sha256sum:s sha512sum:s adler32sum:s base:s dir:s ext:s isAbs:s quote:a* squote:a* cat:a* \
    sha1sum:s b32enc:s b32dec:s initials:s swapcase:s wrap:is wrapWith:iss trimall:ss \
    toString:a toStrings:a join:sa sortAlpha:a split:ss splitn:sis splitList:ss \
    regexMatch:ss mustRegexMatch:ss regexFind:ss mustRegexFind:ss regexFindAll:ssi \
    mustRegexFindAll:ssi regexReplaceAll:sss mustRegexReplaceAll:sss regexReplaceAllLiteral:sss \
    mustRegexReplaceAllLiteral:sss regexSplit:ssi mustRegexSplit:ssi regexQuoteMeta:s \
    int:a int64:a float64:a atoi:s toDecimal:a add:a* add1:a sub:aa mul:aa* div:aa mod:aa max:aa* \
    biggest:aa* min:aa* addf:a* add1f:a subf:aa* mulf:aa* divf:aa* maxf:aa* minf:aa* floor:a \
    ceil:a round:aia* until:i untilStep:iii seq:i* \
    default:aa* empty:a coalesce:a* all:a* any:a* ternary:aab typeOf:a typeIs:sa typeIsLike:sa \
    kindOf:a kindIs:sa deepEqual:aa deepCopy:a mustDeepCopy:a list:a* tuple:a* first:a \
    mustFirst:a last:a mustLast:a rest:a mustRest:a initial:a mustInitial:a append:aa push:aa \
    mustAppend:aa mustPush:aa prepend:aa mustPrepend:aa concat:a* reverse:a mustReverse:a uniq:a \
    mustUniq:a without:aa* mustWithout:aa* has:aa mustHas:aa compact:a mustCompact:a slice:aa* \
    mustSlice:aa* chunk:ia mustChunk:ia dict:a* get:ms set:msa unset:ms hasKey:ms pluck:sm* \
    keys:m* values:m pick:ms* omit:ms* dig:a* merge:mm* mustMerge:mm* mergeOverwrite:mm* \
    mustMergeOverwrite:mm* \
    toToml:a mustToToml:a shuffle:s clean:s osBase:s osClean:s osDir:s osExt:s osIsAbs:s \
    urlParse:s urlJoin:m duration:a dateModify:sa date_modify:sa mustDateModify:sa \
    date_in_zone:sas htmlDateInZone:as bcrypt:s htpasswd:ss genPrivateKey:s buildCustomCert:ss \
    genCA:si genCAWithKey:sis genSelfSignedCert:saai genSelfSignedCertWithKey:saais \
    genSignedCert:saaia genSignedCertWithKey:saaias Version.Metadata: Version.LessThan:a \
    Version.GreaterThan:a Version.Equal:a \
    fromToml:a* abbrevboth:a* hello:a* ago:a* durationRound:a* must_date_modify:a* toDate:a* \
    mustToDate:a* derivePassword:a* encryptAES:a* decryptAES:a* call:a* Version.IncMajor:a* \
    Version.IncMinor:a* Version.IncPatch:a* Time.Year:a* Time.UnixNano:a* Time.UnixMilli:a* \
    Time.Add:a* Time.AddDate:a*";

type Args<'a> = &'a [TemplateValue];
/// The result of a module that may not have the function.
pub(super) type Found = Result<Option<TemplateValue>, Failure>;

impl Library for Functions<'_> {
    fn functions(&self) -> &'static str {
        TABLE
    }

    fn call(
        &mut self,
        run: &mut Runtime,
        name: &str,
        args: Args<'_>,
    ) -> Result<TemplateValue, Printout> {
        // The functions that recurse come first, so that they use little of the stack.
        let (text, result) = match name {
            "include" => run.execute(self, args[0].text(), &args[1]),
            "tpl" => return self.tpl(run, args[0].text(), &args[1]),
            _ => return self.dispatch(run, name, args).map_err(|failure| failure.0),
        };
        result.map(|()| data(text))
    }
}

impl Functions<'_> {
    fn tpl(
        &mut self,
        run: &mut Runtime,
        text: &str,
        dot: &TemplateValue,
    ) -> Result<TemplateValue, Printout> {
        run.budget.step(text.len() as u64 / 2)?;
        let result = run.scoped(|run| {
            let parsed = run.parse("gotpl", text);
            parsed
                .map_err(|it| wrap!(it, "cannot parse template {}: template: {it}", quote(text)))?;
            let (out, result) = run.execute(self, "gotpl", dot);
            result.map(|()| data(out.replace(NO_VALUE, ""))).map_err(|error| {
                wrap!(error, "error during tpl function execution for {}: {error}", quote(text))
            })
        });
        result?
    }

    #[inline(never)]
    fn dispatch(&mut self, run: &mut Runtime, name: &str, args: Args<'_>) -> Returned {
        // Apart from these, a `must` or `os` variant is the function itself.
        match name {
            "mustFromJson" => {
                run.budget.step(args[0].text().len() as u64 / 4)?;
                return Ok(run.thaw(&values::floats(&values::parse_json(args[0].text())?))?);
            }
            "mustRegexMatch" => _ = regexp::compile(args[0].text(), "", &mut run.budget)?,
            "mustDateModify" => _ = orrery_api::parse_duration(args[0].text())?,
            _ => {}
        }
        let plain = name.strip_prefix("must").or(name.strip_prefix("os"));
        let plain = plain.map(|it| it[..1].to_lowercase() + &it[1..]);
        let name = plain.as_deref().unwrap_or(name);
        let modules: [fn(&mut Runtime, &str, Args<'_>) -> Found; 11] = [
            collections::choose,
            collections::dict,
            encode,
            strings::transform,
            strings::convert,
            collections::list,
            numbers::call,
            strings::regex,
            file_method,
            version,
            urls::call,
        ];
        for module in modules {
            if let Some(value) = module(run, name, args)? {
                return Ok(value);
            }
        }
        match self.crypto(run, name, args)?.or_else(|| dates::call(self.now, name, args)) {
            Some(value) => Ok(value),
            None => self.contextual(run, name, args),
        }
    }

    fn contextual(&mut self, run: &mut Runtime, name: &str, args: Args<'_>) -> Returned {
        let text = |at: usize| args[at].text();
        Ok(match name {
            "required" if !args[1].is_nil() && args[1] != data("") => args[1].clone(),
            "required" | "fail" if self.is_lint => {
                let what = match name {
                    "fail" => "INFO msg=\"funcMap fail\"",
                    _ => "WARN msg=\"missing required value\"",
                };
                run.budget.allocate(64 + text(0).len())?;
                self.log += &format!("level={what} message={}\n", quote(text(0)));
                data("")
            }
            "required" | "fail" => return Err(format!("{CHART_MESSAGE}{}", text(0)).into()),
            "lookup" => {
                let Some(lookup) = &mut self.lookup else { return Ok(run.new_dict()?) };
                // Each lookup renders the chart again, so there must be few of them.
                run.budget.step(orrery_sim::budget::STEPS_MAX / 100)?;
                run.thaw(&lookup([0, 1, 2, 3].map(text))?)?
            }
            "getHostByName" => data(""),
            "shuffle" => {
                run.budget.step(text(0).len() as u64)?;
                let mut all: Vec<char> = text(0).chars().collect();
                for at in 1..all.len() {
                    all.swap(at, self.rng.below(at as u64 + 1) as usize);
                }
                data(String::from_iter(all))
            }
            _ if name.starts_with("rand") || name == "uuidv4" => self.random(name, args)?,
            _ => return Err(declined!("this function is not simulated").into()),
        })
    }

    pub(super) fn random(&mut self, name: &str, args: Args<'_>) -> Returned {
        let rng = &mut self.rng;
        let count = args.first().map_or(32, numbers::int);
        if name == "randInt" {
            let range = numbers::int(&args[1]).checked_sub(count).filter(|range| *range > 0);
            let range = range.ok_or_else(|| "invalid argument to Intn".to_owned())?;
            return Ok(TemplateValue::Int(count + rng.below(range as u64) as i64));
        }
        let count = numbers::size(count);
        check_size(count.saturating_mul(8))?;
        let allows = |byte: &u8| match name {
            "randAlphaNum" => byte.is_ascii_alphanumeric(),
            "randAlpha" => byte.is_ascii_alphabetic(),
            "randNumeric" => byte.is_ascii_digit(),
            "randAscii" => (b' '..=b'~').contains(byte),
            "uuidv4" => byte.is_ascii_hexdigit() && !byte.is_ascii_uppercase(),
            _ => true,
        };
        let alphabet: Vec<u8> = (0..=u8::MAX).filter(allows).collect();
        let bytes: Vec<u8> =
            (0..count).map(|_| alphabet[rng.below(alphabet.len() as u64) as usize]).collect();
        let t = String::from_utf8_lossy(&bytes);
        Ok(data(match name {
            "randBytes" => base64::encode(&bytes),
            "uuidv4" => {
                format!("{}-{}-4{}-a{}-{}", &t[..8], &t[8..12], &t[13..16], &t[17..20], &t[20..])
            }
            _ => t.into_owned(),
        }))
    }
}

/// Calls the functions that write and read YAML and JSON.
fn encode(run: &mut Runtime, name: &str, args: Args<'_>) -> Found {
    Ok(Some(match name {
        "toYaml" => data(yaml(&run.freeze(&args[0])?)),
        "toYamlPretty" => {
            data(orrery_manifest::to_pretty_yaml(&run.freeze(&args[0])?).trim_end_matches('\n'))
        }
        "toToml" => data(toml::encode(&run.freeze(&args[0])?)?),
        "Values.AsMap" => args[0].clone(),
        "Values.YAML" => data(values::to_yaml(&run.freeze(&args[0])?)),
        "toJson" => data(run.freeze(&args[0])?.to_json()),
        "toRawJson" => {
            let json = run.freeze(&args[0])?.to_json();
            data(json.replace("\\u003c", "<").replace("\\u003e", ">").replace("\\u0026", "&"))
        }
        "toPrettyJson" => {
            let json = run.freeze(&args[0])?.to_json_pretty();
            let lines = json.lines().map(|it| &it[(it.len() - it.trim_start().len()) / 2..]);
            data(lines.collect::<Vec<_>>().join("\n"))
        }
        "fromYaml" | "fromJson" | "fromYamlArray" | "fromJsonArray" => {
            let text = args[0].text();
            let is_array = name.ends_with("Array");
            run.budget.step(text.len() as u64 / 4)?;
            let parsed = match name.starts_with("fromYaml") {
                true => values::parse_yaml(text),
                false => values::parse_json(text),
            };
            let checked = parsed.and_then(|value| match (value, is_array) {
                (Value::Null, true) => Ok(Vec::new().into()),
                (value @ Value::List(_), true) => Ok(value),
                (other, true) => Err(values::unmarshal_error(&other, "[]interface {}")),
                (other, false) => values::table(other),
            });
            run.thaw(&checked.map(|value| values::floats(&value)).unwrap_or_else(|error| {
                if is_array {
                    vec![error.into()].into()
                } else {
                    Value::map([("Error", error.into())])
                }
            }))?
        }
        _ => return Ok(None),
    }))
}

fn yaml(value: &Value) -> String {
    let text = values::to_yaml(value);
    text.strip_suffix('\n').unwrap_or(&text).to_owned()
}

/// Calls a method of `.Files`.
fn file_method(run: &mut Runtime, name: &str, args: Args<'_>) -> Found {
    let Some(method) = name.strip_prefix("files.") else { return Ok(None) };
    let files = args[0].value();
    let argument = args.get(1).map_or("", TemplateValue::text);
    let all = files.as_map().into_iter().flat_map(Fields::iter);
    run.budget.step((all.size_hint().0.max(100) * (1 + argument.len() / 8)) as u64)?;
    Ok(Some(match method {
        "Get" | "GetBytes" => data(files.at(argument).text()),
        "Lines" => strings::list(run, files.at(argument).text().split_terminator('\n'))?,
        "Glob" => {
            let pattern = regexp::compile(&glob_to_regex(argument), "", &mut run.budget)?;
            let found = all.filter(|(name, _)| pattern.is_match(name));
            let found: Fields = found.map(|(name, text)| (name.clone(), text.clone())).collect();
            TemplateValue::Object("files", found.into())
        }
        _ => {
            let encoded = |text: &Value| match method {
                "AsSecrets" => base64::encode_text(text.text()).into(),
                _ => text.clone(),
            };
            let found: Fields =
                all.map(|(name, text)| (strings::base(name).into(), encoded(text))).collect();
            data(yaml(&found.into()))
        }
    }))
}

/// Translates a pattern of gobwas/glob, which has `**` and `{a,b}`.
fn glob_to_regex(pattern: &str) -> String {
    let mut out = String::from("^");
    let mut braces = 0;
    for part in pattern.replace("**", "\0").split_inclusive(['\0', '*', '{', ',', '}']) {
        let literal = part.trim_end_matches(['\0', '*', '{', ',', '}']);
        out += glob::to_regex(literal, false).trim_start_matches('^').trim_end_matches('$');
        let operator = &part[literal.len()..];
        braces += i32::from(operator == "{") - i32::from(operator == "}");
        out += match operator {
            "\0" => ".*",
            "*" => "[^/]*",
            "{" => "(?:",
            "}" => ")",
            "," if braces > 0 => "|",
            other => other,
        };
    }
    out + "$"
}

/// Calls the functions and methods of versions.
fn version(_: &mut Runtime, name: &str, args: Args<'_>) -> Found {
    let parsed = |at: usize| {
        Version::parse(args[at].value().text()).ok_or_else(|| "invalid semantic version".to_owned())
    };
    Ok(Some(match name {
        "VersionSet.Has" => data(args[0].value().items().contains(&args[1].value())),
        "semver" => parsed(0).map(|_| TemplateValue::Object("Version", args[0].value()))?,
        "semverCompare" => data(semver::satisfies(&parsed(1)?, args[0].text())?),
        "KubeVersion.Major" => data(parsed(0)?.numbers[0].to_string()),
        "KubeVersion.Minor" => data(parsed(0)?.numbers[1].to_string()),
        "Version.Major" => data(parsed(0)?.numbers[0]),
        "Version.Minor" => data(parsed(0)?.numbers[1]),
        "Version.Patch" => data(parsed(0)?.numbers[2]),
        "Version.Prerelease" => data(parsed(0)?.prerelease),
        "Version.Compare" => TemplateValue::Int(parsed(0)?.compare(&parsed(1)?) as i64),
        "Version.LessThan" => data(parsed(0)?.compare(&parsed(1)?).is_lt()),
        "Version.GreaterThan" => data(parsed(0)?.compare(&parsed(1)?).is_gt()),
        "Version.Equal" => data(parsed(0)?.compare(&parsed(1)?).is_eq()),
        "Version.Metadata" => data(args[0].value().text().split_once('+').unwrap_or_default().1),
        "Version.String" => {
            let text = args[0].value();
            let [major, minor, patch] = parsed(0)?.numbers;
            let suffix = text.text().find(['-', '+']).map_or("", |at| &text.text()[at..]);
            data(format!("{major}.{minor}.{patch}{suffix}"))
        }
        _ if name.starts_with("KubeVersion.") || name == "Version.Original" => {
            data(args[0].value())
        }
        _ => return Ok(None),
    }))
}
