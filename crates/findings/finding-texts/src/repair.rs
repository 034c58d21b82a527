//! What the editor finds in a manifest, and the labels of its fixes.

// Whole pastes.
crate::texts! {
    TOO_LARGE = "This file is larger than the 3 MiB that can be applied.",
        "파일이 적용할 수 있는 크기인 3 MiB를 넘습니다.";
    MARKDOWN_WITH_ONE = "This is Markdown with 1 manifest.",
        "매니페스트 1개가 들어 있는 Markdown입니다.";
    markdown(count: usize) = "This is Markdown with {count} manifests.",
        "매니페스트 {count}개가 들어 있는 Markdown입니다.";
    HEREDOC = "A shell command is wrapped around the manifest.",
        "셸 명령이 매니페스트를 감싸고 있습니다.";
    COMMAND = "This line was copied from a shell and is not part of the manifest.",
        "이 줄은 셸에서 함께 복사된 것으로, 매니페스트가 아닙니다.";
    PROSE = "This text is not part of a manifest.", "이 부분은 매니페스트가 아닙니다.";
    PROMPT = "The leading `$` is a shell prompt that was copied along.",
        "맨 앞의 `$`는 함께 복사된 셸 프롬프트입니다.";
    REMOVE_LINE = "Remove this line", "이 줄 삭제";
    KEEP_MANIFESTS = "Keep only the manifests", "매니페스트만 남기기";
    GUTTER = "The lines start with line numbers or marks that were copied along.",
        "줄 앞의 줄 번호나 기호가 함께 복사되었습니다.";
    REMOVE_GUTTER = "Remove them from every line", "모든 줄에서 삭제";
    no_break_space(code: &str) = "{code} is a no-break space, which YAML does not read as a space.",
        "{code} 문자는 줄 바꿈 없는 공백(NBSP)이라 YAML이 공백으로 읽지 않습니다.";
    other_space(code: &str) = "{code} is a typographic space, which YAML does not read as a space.",
        "{code} 문자는 특수 공백이라 YAML이 공백으로 읽지 않습니다.";
    zero_width_space(code: &str) = "This line has an invisible zero-width space ({code}).",
        "이 줄에 보이지 않는 폭 없는 공백({code})이 있습니다.";
    smart_quote(quote: char, code: &str) =
        "{quote} ({code}) is a smart quote, which YAML reads as part of the value.",
        "{quote} ({code}) 문자는 둥근 따옴표라 YAML이 값의 일부로 읽습니다.";
    typographic_dash(dash: char, code: &str) =
        "{dash} ({code}) is a typographic dash, not a hyphen.",
        "{dash} ({code}) 문자는 하이픈이 아닌 특수 대시입니다.";
    replace_characters(count: usize) = "Replace the pasted characters ({count})",
        "특수 문자 {count}개 바꾸기";
    UNDECODED = "U+FFFD stands for bytes that are not UTF-8, such as CP949 text, and kubectl \
        stores the value like this. Save the file as UTF-8.",
        "U+FFFD 문자는 CP949처럼 UTF-8이 아닌 바이트가 깨진 것이며 kubectl도 이대로 저장합니다. \
        파일을 UTF-8로 저장하세요.";
    exported(fields: &str) = "This YAML was exported from a cluster. It has fields that the \
        server writes, such as {fields}, which can make Apply fail.",
        "클러스터에서 내보낸 YAML입니다. {fields} 등 서버가 기록하는 필드가 남아 있어 적용에 \
        실패할 수 있습니다.";
    REMOVE_SERVER_FIELDS = "Remove the server's fields", "서버가 기록한 필드 삭제";
    TEMPLATE =
        "This is a template for Helm or a similar tool. kubectl does not fill in its values.",
        "Helm 등의 템플릿입니다. kubectl은 템플릿의 값을 채우지 않습니다.";
    HARD_TEMPLATE = "This template is incomplete or too complex to fill in here. Paste the output \
        of `helm template` instead.",
        "템플릿이 불완전하거나 복잡해서 여기서는 채울 수 없습니다. `helm template`의 출력을 \
        붙여 넣으세요.";
    placeholder(name: &str) = "`{name}` is a placeholder, which kubectl does not fill in.",
        "`{name}` 부분은 플레이스홀더이며 kubectl은 값을 채우지 않습니다.";
    placeholders(count: usize, name: &str) =
        "This file has {count} placeholders, such as `{name}`, which kubectl does not fill in.",
        "`{name}` 등 플레이스홀더가 {count}개 있습니다. kubectl은 값을 채우지 않습니다.";
    FILL_IN = "Fill in the values", "값 채우기";
}

// YAML.
crate::texts! {
    LOST_INDENTATION = "This YAML has lost its indentation. The schema allows only one reading.",
        "YAML의 들여쓰기가 사라졌습니다. 스키마에 맞는 해석은 하나뿐입니다.";
    INDENT = "Indent by the schema", "스키마에 맞게 복원";
    ambiguous_indentation(line: u32, key: &str, parents: &str) =
        "This YAML has lost its indentation, and `{key}` on line {line} fits in several places: \
        {parents}.",
        "YAML의 들여쓰기가 사라졌고, {line}번째 줄의 `{key}`{이} 들어갈 수 있는 위치가 여러 \
        곳입니다: {parents}.";
    unreadable_indentation(line: u32) =
        "This YAML has lost its indentation, and the schema does not show where line {line} \
        belongs.",
        "YAML의 들여쓰기가 사라졌고, {line}번째 줄의 위치는 스키마로 알 수 없습니다.";
    TABS = "This line is indented with a tab. YAML allows only spaces.",
        "탭으로 들여쓴 줄입니다. YAML은 공백만 허용합니다.";
    USE_SPACES = "Replace the tabs with spaces", "탭을 공백으로 바꾸기";
    NO_SEPARATOR = "Manifests must be separated by a line that is exactly `---`.",
        "매니페스트 사이에는 `---`만 있는 줄이 필요합니다.";
    ADD_SEPARATOR = "Separate them with `---`", "`---`로 구분";
    ELISION = "This mark stands for text that the author left out, so fields may be missing.",
        "작성자가 내용을 생략한 표시입니다. 빠진 필드가 있을 수 있습니다.";
    COMMENT_OUT = "Turn the marks into comments", "생략 표시를 주석으로 바꾸기";
    NO_SPACE = "YAML needs a space after the colon of a key and after the dash of a list item.",
        "키의 콜론 뒤와 리스트 항목의 하이픈 뒤에는 공백이 필요합니다.";
    ADD_SPACE = "Add the missing spaces", "빠진 공백 추가";
    OPEN_QUOTE = "The quote on this line is not closed.", "이 줄의 따옴표가 닫히지 않았습니다.";
    CLOSE_QUOTE = "Close the quote", "따옴표 닫기";
    SPACE_IN_IMAGE = "An image cannot have a space before its tag.",
        "이미지 태그 앞에는 공백을 넣을 수 없습니다.";
    invalid_image(image: &str) =
        "`{image}` is not a valid image name, so the kubelet cannot start this container.",
        "`{image}`{은} 올바른 이미지 이름이 아니어서 kubelet이 컨테이너를 시작할 수 없습니다.";
    repeated_key(key: &str) = "`{key}:` stands twice on this line.",
        "이 줄에 `{key}:`{이} 두 번 적혀 있습니다.";
    ONE_KEY = "Remove the second one", "중복된 키 삭제";
    stray_key(key: &str) = "`{key}` does not belong here: it cuts the block around it in two.",
        "`{key}`{이} 엉뚱한 위치에 있어 앞뒤 블록이 끊어집니다.";
    NEEDS_QUOTES = "This value has a character that YAML reads as syntax.",
        "이 값에는 YAML이 문법으로 해석하는 문자가 있습니다.";
    QUOTE = "Put the value in quotes", "값을 따옴표로 감싸기";
    no_colon(key: &str) = "`{key}` has no colon after it.", "`{key}` 뒤에 콜론이 없습니다.";
    ADD_COLON = "Add the colon", "콜론 추가";
    MISALIGNED = "The indentation of this line does not match the lines around it.",
        "이 줄의 들여쓰기가 주변 줄과 맞지 않습니다.";
    indent_line(line: usize, spaces: usize) = "Indent line {line} to {spaces} spaces",
        "{line}번째 줄을 {spaces}칸 들여쓰기";
    indent_lines(first: usize, last: usize, spaces: usize) =
        "Indent lines {first}–{last} to {spaces} spaces",
        "{first}~{last}번째 줄을 {spaces}칸 들여쓰기";
    NOT_YAML = "The YAML cannot be read from here on. Check the indentation, colons and quotes \
        of this line and the one above.",
        "여기부터 YAML을 읽을 수 없습니다. 이 줄과 윗줄의 들여쓰기, 콜론, 따옴표를 확인하세요.";
    joined_lines(key: &str) = "A line break seems to be missing before `{key}`.",
        "`{key}` 앞의 줄바꿈이 빠진 것 같습니다.";
    break_line(key: &str, spaces: usize) = "Put `{key}` on a new line, indented {spaces} spaces",
        "`{key}` 앞에서 줄을 바꾸고 {spaces}칸 들여쓰기";
    LOST_LINE_BREAKS = "This manifest has lost its line breaks. Copy it again from its source.",
        "매니페스트의 줄 바꿈이 사라졌습니다. 원본에서 다시 복사하세요.";
    NEW_ITEM = "Start a new list item here", "여기서 새 리스트 항목 시작";
    NOT_READ = "The document has ended, so kubectl does not read this.",
        "문서가 끝난 뒤의 내용이라 kubectl이 읽지 않습니다.";
    duplicate_key(key: &str) = "`{key}` is set more than once, and only the last value counts.",
        "`{key}`{이} 중복되어 마지막 값만 적용됩니다.";
}

// Kinds and versions.
crate::texts! {
    NOT_AN_OBJECT = "A manifest is an object with `apiVersion` and `kind`.",
        "매니페스트는 `apiVersion`과 `kind`가 있는 오브젝트여야 합니다.";
    FRAGMENT = "This is not a whole manifest: it has no `apiVersion`, `kind` or `metadata`.",
        "`apiVersion`, `kind`, `metadata`가 없어 완전한 매니페스트가 아닙니다.";
    patch_directive(key: &str) =
        "`{key}` makes this a patch, which needs the manifest that it changes. List both in a \
        kustomization, and use `kubectl apply -k`.",
        "`{key}`{이} 있으므로 패치입니다. 원본 매니페스트와 함께 kustomization에 넣고 \
        `kubectl apply -k`로 적용하세요.";
    JSON_PATCH = "This is a JSON patch, which needs the manifest that it changes. Use it in a \
        kustomization, or with `kubectl patch --type=json`.",
        "JSON 패치이므로 원본 매니페스트가 필요합니다. kustomization에 넣거나 \
        `kubectl patch --type=json`으로 적용하세요.";
    incomplete(kind: &str, field: &str) =
        "This {kind} has no `{field}`, so it is a patch or a fragment. Add the rest of its pod \
        template, or apply it with its base by `kubectl apply -k`.",
        "이 {kind}에는 `{field}`{이} 없어 패치이거나 매니페스트의 일부입니다. 파드 템플릿을 마저 \
        작성하거나, 원본과 함께 `kubectl apply -k`로 적용하세요.";
    COMPOSE = "This looks like a Docker Compose file, which Kubernetes does not read.",
        "Docker Compose 파일로 보입니다. 쿠버네티스는 이 형식을 읽지 않습니다.";
    KUSTOMIZATION = "A Kustomization is applied with `kubectl apply -k`, not as a manifest.",
        "Kustomization은 매니페스트가 아니며 `kubectl apply -k`로 적용합니다.";
    kind_as(key: &str, kind: &str) = "A manifest names its kind with `kind: {kind}`, not `{key}`.",
        "오브젝트의 종류는 `{key}`{이} 아니라 `kind: {kind}`{으로} 지정합니다.";
    unknown_kind(kind: &str) = "Kubernetes has no kind `{kind}`.",
        "`{kind}`{은} 쿠버네티스에 없는 kind입니다.";
    misspelled_kind(kind: &str, right: &str) =
        "Kubernetes has no kind `{kind}`. Did you mean `{right}`?",
        "`{kind}`{은} 쿠버네티스에 없는 kind입니다. `{right}` 아닌가요?";
    removed_kind(kind: &str) = "{kind} was removed from Kubernetes.",
        "{kind}{은} 쿠버네티스에서 제거되었습니다.";
    no_definition(kind: &str, version: &str) =
        "The cluster has no CustomResourceDefinition for `{kind}` in `{version}`.",
        "클러스터에 `{version}`의 `{kind}`{을} 정의하는 CRD가 없습니다.";
    not_served(kind: &str) = "{kind} is valid but not simulated here.",
        "{kind}{은} 올바르지만 이 페이지에서 시뮬레이션하지 않습니다.";
    not_simulated(kind: &str) = "{kind} is stored, but nothing here acts on it.",
        "{kind}{은} 저장되지만 이 페이지에 처리할 컨트롤러가 없습니다.";
    missing_version(kind: &str, version: &str) = "This {kind} needs `apiVersion: {version}`.",
        "이 {kind}에는 `apiVersion: {version}`{이} 필요합니다.";
    wrong_version(kind: &str, old: &str, new: &str) =
        "Kubernetes serves {kind} in `{new}`, not in `{old}`.",
        "{kind}의 API 버전은 `{old}`{이} 아니라 `{new}`입니다.";
    old_field(field: &str, version: &str) =
        "`{field}` is a field of an older API version than `{version}`.",
        "`{field}`{은} `{version}`보다 오래된 API 버전의 필드입니다.";
    convert_to(version: &str) = "Convert to `{version}`", "`{version}` 형식으로 변환";
}

// Fields and values.
crate::texts! {
    change_to(value: &str) = "Change to `{value}`", "`{value}`{으로} 변경";
    add(field: &str, value: &str) = "Add `{field}: {value}`", "`{field}: {value}` 추가";
    remove(field: &str) = "Remove `{field}`", "`{field}` 삭제";
    enter(field: &str) = "Enter `{field}`", "`{field}` 입력";
    move_to(parent: &str) = "Move under `{parent}`", "`{parent}` 아래로 이동";
    MOVE_TO_TOP = "Move to the top level", "최상위로 이동";
    missing(field: &str) = "The required field `{field}` is missing.",
        "필수 필드 `{field}`{이} 없습니다.";
    unknown_field(owner: &str, field: &str) = "{owner} has no field `{field}`.",
        "{owner}에는 `{field}` 필드가 없습니다.";
    misspelled(field: &str, right: &str) = "The field is called `{right}`, not `{field}`.",
        "필드 이름은 `{field}`{이} 아니라 `{right}`입니다.";
    misplaced(field: &str, parent: &str) = "`{field}` belongs under `{parent}`.",
        "`{field}`{은} `{parent}` 아래에 있어야 합니다.";
    belongs_at_top(field: &str) = "`{field}` belongs at the top level of the manifest.",
        "`{field}`{은} 매니페스트의 최상위에 있어야 합니다.";
    too_deep(field: &str) = "`{field}` is indented too far.",
        "`{field}`의 들여쓰기가 너무 깊습니다.";
    CONTAINER_PORT = "A container lists its ports under `ports`, each as a `containerPort`.",
        "컨테이너의 포트는 `ports` 아래에 `containerPort`로 적습니다.";
    needs_list(field: &str) = "`{field}` takes a list, in which each item starts with a dash.",
        "`{field}`{은} 각 항목이 하이픈으로 시작하는 리스트여야 합니다.";
    MAKE_LIST = "Make it a list", "리스트로 바꾸기";
    needs_map(field: &str) = "`{field}` takes `key: value` pairs here.",
        "`{field}`의 이 자리에는 `키: 값` 쌍이 와야 합니다.";
    MAKE_MAP = "Make it a map", "맵으로 바꾸기";
    extra_dash(list: &str) = "This dash starts a new item of `{list}`, which is incomplete.",
        "이 하이픈 때문에 `{list}`에 불완전한 항목이 새로 생깁니다.";
    JOIN_ITEMS = "Join it to the item above", "위 항목과 합치기";
    needs_scalar(field: &str) = "`{field}` takes a single value here, not a map or a list.",
        "`{field}`의 이 자리에는 맵이나 리스트가 아닌 값 하나가 와야 합니다.";
    needs_text(field: &str, value: &str) =
        "`{field}` takes a string, and `{value}` is one only in quotes.",
        "`{field}`{은} 문자열이어야 하므로 `{value}`에 따옴표가 필요합니다.";
    needs_number(field: &str) = "`{field}` takes an integer, without quotes or a unit.",
        "`{field}`{은} 따옴표나 단위가 없는 정수여야 합니다.";
    quoted_number(field: &str) = "`{field}` is not read as a number while it is in quotes.",
        "`{field}` 값을 따옴표로 감싸면 숫자로 읽히지 않습니다.";
    needs_boolean(field: &str) = "`{field}` takes `true` or `false`, without quotes.",
        "`{field}`{은} 따옴표 없는 `true` 또는 `false`여야 합니다.";
    needs_quantity(value: &str, example: &str) =
        "Kubernetes cannot read `{value}` as a quantity. A valid one looks like `{example}`.",
        "`{value}`{은} 올바른 수량이 아닙니다. `{example}` 같은 형식으로 적습니다.";
    millibytes(value: &str, right: &str) =
        "The `m` in `{value}` means thousandths of a byte. Mebibytes are written `{right}`.",
        "`{value}`의 `m`은 1000분의 1바이트를 뜻합니다. 메비바이트는 `{right}`{으로} 적습니다.";
    needs_base64(field: &str) = "The value of `{field}` must be encoded in base64.",
        "`{field}` 값은 base64로 인코딩해야 합니다.";
    ENCODE = "Encode the value", "값 인코딩";
}

// Selectors and ports.
crate::texts! {
    plain_selector(field: &str) = "This `{field}` takes labels directly, without `matchLabels`.",
        "이 `{field}`에는 `matchLabels` 없이 레이블을 바로 적습니다.";
    LIST_LABELS = "List the labels directly", "레이블만 남기기";
    no_selector(kind: &str) = "This {kind} needs a `selector` that matches the labels of its pods.",
        "이 {kind}에는 파드의 레이블과 일치하는 `selector`가 필요합니다.";
    no_selector_or_labels(kind: &str) =
        "This {kind} has no `selector`, and its pods have no labels. It needs both, unless it is a \
        patch for `kubectl apply -k`.",
        "이 {kind}에는 `selector`도 파드 레이블도 없습니다. `kubectl apply -k`용 패치가 아니라면 \
        둘 다 필요합니다.";
    no_labels(selector: &str) = "The selector asks for `{selector}`, which the pod template lacks.",
        "셀렉터가 찾는 `{selector}` 레이블이 파드 템플릿에 없습니다.";
    selector_mismatch(selector: &str, labels: &str) =
        "The selector asks for `{selector}`, but the pod template has `{labels}`.",
        "셀렉터는 `{selector}`인데 파드 템플릿의 레이블은 `{labels}`입니다.";
    select(labels: &str) = "Set the selector to `{labels}`", "셀렉터를 `{labels}`{으로} 설정";
    label_pods(labels: &str) = "Label the pods `{labels}`", "파드 레이블을 `{labels}`{으로} 설정";
    port_range(field: &str) = "`{field}` must be between 1 and 65535.",
        "`{field}`{은} 1~65535 범위여야 합니다.";
    node_port_range(port: i64, range: &str) =
        "`nodePort` is {port}, but it must be in the range {range}.",
        "`nodePort`는 {range} 범위여야 하는데 {port}입니다.";
    node_port_taken(port: i64) = "The node port {port} is already in use.",
        "노드 포트 {port}{은} 이미 사용 중입니다.";
    NODE_PORT_TYPE = "Only a Service of type NodePort or LoadBalancer has a `nodePort`.",
        "`nodePort`는 NodePort나 LoadBalancer 타입의 서비스에만 쓸 수 있습니다.";
    ANY_NODE_PORT = "Let Kubernetes choose the port", "포트 자동 할당";
}

// The server's other answers.
crate::texts! {
    server_warns(subject: &str) = "The API server accepts `{subject}`, but with a warning.",
        "API 서버가 `{subject}`{을} 허용하지만 경고를 보냅니다.";
    refused(kind: &str, name: &str) = "The API server refuses the {kind} `{name}`.",
        "API 서버가 {kind} `{name}`{을} 거부합니다.";
    no_namespace(name: &str) = "The namespace `{name}` does not exist.",
        "`{name}` 네임스페이스가 없습니다.";
    late_namespace(name: &str) =
        "The Namespace `{name}` comes further down, and kubectl applies a file from the top.",
        "`{name}` 네임스페이스가 파일 아래쪽에 있습니다. kubectl은 위에서부터 차례로 적용합니다.";
    MOVE_NAMESPACE = "Move the Namespace above this object", "네임스페이스를 이 오브젝트 위로 이동";
    no_service_account(name: &str) = "The ServiceAccount `{name}` does not exist.",
        "`{name}` 서비스 어카운트가 없습니다.";
    immutable(field: &str, kind: &str) =
        "This {kind} already exists, and `{field}` cannot be changed in this way. Delete the \
        {kind} first, or use another name.",
        "이미 있는 {kind}의 `{field}`{은} 이렇게 바꿀 수 없습니다. 먼저 삭제하거나 다른 이름을 \
        쓰세요.";
    unknown_resource(name: &str) = "`{name}` is not the name of a resource that can be set here.",
        "`{name}`{은} 여기에 지정할 수 있는 리소스 이름이 아닙니다.";
    ABOVE_LIMIT = "A request cannot be greater than its limit.",
        "request는 limit보다 클 수 없습니다.";
    one_of(field: &str, values: &str) = "`{field}` must be one of these values here: {values}.",
        "여기서 `{field}`에 쓸 수 있는 값은 {values}입니다.";
    duplicate_value(field: &str, value: &str) = "`{field}` must be unique, but `{value}` repeats.",
        "`{field}`{은} 고유해야 하는데 `{value}`{이} 중복됩니다.";
    forbidden(field: &str) = "The API server does not allow this `{field}` here.",
        "API 서버가 여기서는 이 `{field}` 설정을 허용하지 않습니다.";
    CLUSTER_IP_TAKEN = "Another Service already has this cluster IP.",
        "다른 서비스가 이미 이 클러스터 IP를 쓰고 있습니다.";
    invalid_value(field: &str, value: &str) = "`{value}` is not a valid value for `{field}`.",
        "`{value}`{은} `{field}`에 쓸 수 없는 값입니다.";
    invalid_field(field: &str) = "The API server refuses `{field}` as it is written.",
        "API 서버가 `{field}` 설정을 거부합니다.";
    invalid_name(name: &str) =
        "`{name}` is not a valid name. Use lowercase letters, digits and hyphens, and start with \
        a letter.",
        "`{name}`{은} 이름으로 쓸 수 없습니다. 영문 소문자로 시작하고 소문자, 숫자, 하이픈만 \
        쓰세요.";
    no_volume(name: &str) = "The container mounts `{name}`, but the pod has no such volume.",
        "컨테이너가 마운트하는 `{name}` 볼륨이 파드에 없습니다.";
    ADD_CLAIM_TEMPLATE = "Add a claim template of 1Gi", "1Gi 볼륨 클레임 템플릿 추가";
    ADD_VOLUME = "Add an `emptyDir` volume", "`emptyDir` 볼륨 추가";
}
