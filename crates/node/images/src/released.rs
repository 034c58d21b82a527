//! Deprecated methods that only released programs call.

use orrery_userland::net::NetResult;

use crate::container::{ContainerInstance, ExecOutput};
use crate::images::ResolvedImage;
use crate::pod_processes::PodProcesses;
use crate::view::View;
use crate::{Call, Disks};

#[doc(hidden)]
impl View<'_> {
    #[deprecated(note = "renamed to `send_load_requests`")]
    pub fn ask_more(&mut self, process: u32, count: u32) {
        self.send_load_requests(process, count)
    }

    #[deprecated(note = "renamed to `container`")]
    pub fn room(&self) -> &ContainerInstance {
        self.container()
    }

    #[deprecated(note = "renamed to `container_mut`")]
    pub fn room_mut(&mut self) -> &mut ContainerInstance {
        self.container_mut()
    }
}

#[doc(hidden)]
impl ResolvedImage {
    #[deprecated(note = "renamed to `dirs`")]
    pub fn folders(&self) -> &'static [&'static str] {
        self.dirs()
    }
}

#[doc(hidden)]
impl PodProcesses {
    #[deprecated(note = "renamed to `kill_container`")]
    pub fn cut(&mut self, name: &str) {
        self.kill_container(name)
    }

    #[deprecated(note = "renamed to `any_view`")]
    pub fn look<'a>(&'a mut self, disks: &'a mut Disks) -> Option<View<'a>> {
        self.any_view(disks)
    }

    #[deprecated(note = "renamed to `complete_call`")]
    pub fn hear(&mut self, call: &Call, result: &NetResult, disks: &mut Disks) {
        self.complete_call(call, result, disks)
    }

    #[deprecated(note = "renamed to `take_output`")]
    pub fn take_told(&mut self, channel: u32) -> Vec<ExecOutput> {
        self.take_output(channel)
    }
}
