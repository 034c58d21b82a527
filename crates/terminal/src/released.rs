//! Deprecated methods that only released programs call.

use orrery_api::Str;
use orrery_cli_runtime::files::HOME;
use orrery_sim::Map;

use crate::Terminal;

#[doc(hidden)]
impl Terminal {
    /// Returns the text files below the home directory, by their relative paths.
    #[deprecated(note = "use `Terminal::file`")]
    pub fn files(&self) -> &Map<Str, Str> {
        let files = || self.world.files.read_recursive(HOME).into_iter();
        self.home_files.get_or_init(|| files().map(|(path, text)| (path.into(), text)).collect())
    }
}
