//! Deprecated methods that only released programs call.

use orrery_api::Str;
use orrery_cli_runtime::files::HOME;
use orrery_sim::Map;

use crate::Terminal;

#[doc(hidden)]
impl Terminal {
    /// Returns the text files below the home directory, by their relative paths. The kubeconfig
    /// is not among them.
    #[deprecated(note = "use `Terminal::file`")]
    pub fn files(&self) -> &Map<Str, Str> {
        self.home_files.get_or_init(|| {
            let files = self.world.files.read_recursive(HOME).into_iter();
            let own = files.filter(|(path, _)| path != ".kube/config");
            own.map(|(path, text)| (path.into(), text)).collect()
        })
    }
}
