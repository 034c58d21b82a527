# The operators of yq that jq lacks or defines differently, written in jq with jq's functions.
def tag: {string: "!!str", boolean: "!!bool", null: "!!null", array: "!!seq", object: "!!map"}[type]
  // if . == floor then "!!int" else "!!float" end;
def type: {string: "!!str", boolean: "!!bool", null: "!!null", array: "!!seq", object: "!!map"}[type]
  // if . == floor then "!!int" else "!!float" end;
def kind: {array: "seq", object: "map"}[type] // "scalar";
def keys: keys_unsorted;
def length: if type == "number" or type == "boolean" then tojson else . end | length;
def has($key): has($key)? // false;
def to_entries: values | to_entries;
def with_entries(f): values | with_entries(f);
def with(f; update): f |= update;
def filter(f): map(select(f));
def any_c(f): any(f);
def all_c(f): all(f);
def group_by(f): [to_entries | group_by(.value | f) | sort_by(.[0].key)[] | map(.value)];
def unique_by(f): [to_entries | unique_by(.value | f) | sort_by(.key)[].value];
def unique: [to_entries | unique_by(.value) | sort_by(.key)[].value];
def sort_keys(f): f |= if type == "object" then to_entries | sort_by(.key) | from_entries else . end;
def pick($keys): . as $all | [$keys[] | select(in($all))]
  | if $all | type == "array" then map($all[.]) else map({(.): $all[.]}) | add // {} end;
def omit($keys): del(.[$keys[]]);
def sub($re; $to): _replace(_match($re; "g"); . as $m | $to | gsub("\\$\\{?(?<n>[0-9]+)\\}?";
  [$m, $m.captures[]][.n | tonumber].string // ""));
def upcase: ascii_upcase;
def downcase: ascii_downcase;
def to_number: tonumber;
def to_string: tostring;
def from_json: fromjson;
def strenv($name): $ENV[$name] // "";
def env($name): $ENV[$name] // error("value for env variable '\($name)' not provided in env()")
  | . as $text | try fromjson catch $text;
def documentIndex: di;
def document_index: di;
