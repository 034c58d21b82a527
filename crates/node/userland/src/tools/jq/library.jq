# The functions of jq that are written in jq. Each starts a line, and none calls itself.
def not: if . then false else true end;
def select(f): if f then . else empty end;
def map(f): [.[] | f];
def map_values(f): .[] |= f;
def error(message): message | error;
def recurse: recurse(.[]?);
def recurse(f; condition): recurse(f | select(condition));
def repeat(f): recurse(f);
def while(condition; next): select(condition) | recurse(next; condition);
def until(condition; next): last(recurse(select(condition | not) | next));
def values: select(. != null);
def nulls: select(. == null);
def booleans: select(type == "boolean");
def numbers: select(type == "number");
def strings: select(type == "string");
def arrays: select(type == "array");
def objects: select(type == "object");
def iterables: arrays, objects;
def scalars: select(type != "array" and type != "object");
def first: .[0];
def last: .[-1];
def nth($n): .[$n];
def first(f): limit(1; f);
def last(f): [f][-1];
def nth($n; f): [limit($n + 1; f)][$n:][];
def isempty(f): [first(f)] == [];
def any(source; f): isempty(source | select(f)) | not;
def all(source; f): isempty(source | select(f | not));
def any(f): any(.[]; f);
def all(f): all(.[]; f);
def any: any(.);
def all: all(.);
def range($to): range(0; $to; 1);
def range($from; $to): range($from; $to; 1);
def add(f): [f] | add;
def in($container): . as $key | $container | has($key);
def inside($whole): . as $part | $whole | contains($part);
def IN(f): . as $value | any(f; . == $value);
def IN(source; f): any(source == f; .);
def INDEX(source; f): [source | {key: (f | tostring), value: .}] | from_entries;
def INDEX(f): INDEX(.[]; f);
def keys: keys_unsorted | sort;
def to_entries: [keys_unsorted, [.[]]] as [$k, $v] | [range($k | length) | {key: $k[.], value: $v[.]}];
def from_entries: map({(.key // .Key // .name // .Name): (if has("value") then .value else .Value end)})
  | add // {};
def with_entries(f): to_entries | map(f) | from_entries;
def paths: path(.[]? | ..);
def paths(f): path(.[]? | .. | select(f));
def leaf_paths: paths(scalars);
def del(f): delpaths([path(f)]);
def pick(f): . as $all | reduce path(f) as $path (null; setpath($path; $all | getpath($path)));
def group_by(f): _group(map([f]));
def sort_by(f): [group_by(f)[][]];
def sort: [_group(.)[][]];
def unique_by(f): [group_by(f)[][0]];
def unique: [_group(.)[][0]];
def min_by(f): group_by(f)[0][0];
def max_by(f): group_by(f)[-1][-1];
def min: sort[0];
def max: sort[-1];
def reverse: if type == "string" then explode | [.[length - 1 - range(length)]] | implode
  else [.[length - 1 - range(length)]] end;
def flatten($depth): if $depth < 0 then error("flatten depth must not be negative") else . end
  | [[.[]] | [., -1] | recurse(select(.[1] < $depth) | (.[0] | arrays[]) as $item | [$item, .[1] + 1])
    | select(.[1] == $depth or (.[0] | type != "array"))[0]];
def flatten: flatten(infinite);
def transpose: [range(map(length) | max // 0) as $at | map(.[$at])];
def combinations: reduce .[] as $choices ([[]]; [.[] as $start | $start + ($choices[] | [.])])[];
def combinations($n): . as $choices | [range($n) | $choices] | combinations;
def indices($part): if type == "string" then explode | _indices($part | explode)
  elif . == null then null else _indices($part | arrays // [$part]) end;
def index($part): indices($part)[0];
def rindex($part): indices($part)[-1];
def abs: if type == "number" and . < 0 then -. else . end;
def fabs: abs;
def isnan: . != 0 and tojson == "null";
def isinfinite: abs == infinite;
def infinite: 1e999;
def tostring: @text;
def tojson: @json;
def ltrimstr($s): if type == "string" and startswith($s | strings // "\u0000") then .[$s | length:] else . end;
def rtrimstr($s): if type == "string" and endswith($s | strings // "\u0000") then .[:length - ($s | length)]
  else . end;
def ltrim: sub("^\\s+"; "");
def rtrim: sub("\\s+$"; "");
def trim: ltrim | rtrim;
def test($re; $flags): _match($re; $flags) != [];
def test($re): if $re | type == "array" then test($re[0]; $re[1]) else test($re; null) end;
def match($re; $flags): _match($re; $flags)[];
def match($re): match($re; null);
def _named: [.captures[] | select(.name) | {(.name): .string}] | add // {};
def capture($re; $flags): match($re; $flags) | _named;
def capture($re): capture($re; null);
def scan($re; $flags): match($re; "g" + $flags) | if .captures == [] then .string else [.captures[].string] end;
def scan($re): scan($re; null);
def _replace($matches; f): . as $text | [foreach $matches[] as $m ([0, 0]; [.[1], $m.offset + $m.length];
  $text[.[0]:$m.offset], first($m | f)), .[$matches[-1] | .offset + .length:]] | add;
def sub($re; f; $flags): _replace(_match($re; $flags); _named | f);
def sub($re; f): sub($re; f; null);
def gsub($re; f; $flags): sub($re; f; "g" + $flags);
def gsub($re; f): sub($re; f; "g");
def splits($re; $flags): [0, (match($re; "g" + $flags) | .offset, .offset + .length), null] as $cuts
  | range(0; $cuts | length; 2) as $at | .[$cuts[$at]:$cuts[$at + 1]];
def splits($re): splits($re; null);
def split($re; $flags): [splits($re; $flags)];
def split($s): if type == "string" then . / $s else error("split input and separator must be strings") end;
def @html: @text | gsub("(?<c>[<>&'\"])";
  {"<": "&lt;", ">": "&gt;", "&": "&amp;", "'": "&apos;", "\"": "&quot;"}[.c]);
def todateiso8601: todate;
def fromdateiso8601: fromdate;
def gmtime: . as $t | todate | [scan("[0-9]+") | tonumber] | .[1] -= 1
  | . + [($t / 86400 + 4) % 7, ($t - ("\(.[0])-01-01T00:00:00Z" | fromdate)) / 86400 % 366];
def localtime: gmtime;
def mktime: .[1] += 1 | "\(.[0])-\(.[1:6] | map("0\(floor)"[-2:]) | "\(.[:2] | join("-"))T\(.[2:] | join(":"))")Z"
  | fromdate;
def strftime($format): (numbers // mktime) as $t | ($t | todate) as $d | $format | gsub("%(?<c>.)";
  {Y: $d[:4], m: $d[5:7], d: $d[8:10], H: $d[11:13], M: $d[14:16], S: $d[17:19], F: $d[:10],
   T: $d[11:19], s: "\($t | floor)", Z: "UTC", z: "+0000", "%": "%"}[.c]
  // error("strftime: %\(.c) is not simulated"));
def strflocaltime($format): strftime($format);
def strptime($format): if $format | IN("%Y-%m-%dT%H:%M:%SZ", "%FT%TZ") then fromdate | gmtime
  else error("strptime: formats other than ISO 8601 are not simulated") end;
def env: $ENV;
def debug(message): (message | debug | empty), .;
def halt_error: halt_error(5);
def halt: "" | halt_error(0);
