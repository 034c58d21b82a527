//! Maps component timers to the wake-up reasons shown on the page.

use orrery_addons as addons;
use orrery_apiserver as apiserver;
use orrery_cluster::Timer;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_view::story::Errand;

/// Returns the reason that `timer` wakes its component.
pub fn of(timer: &Timer) -> Errand {
    match timer {
        Timer::Etcd(timer) => match timer {
            etcd::Timer::Tick => Errand::Tick,
            etcd::Timer::Persisted => Errand::Persist,
            etcd::Timer::Applied => Errand::Apply,
            etcd::Timer::Removed => Errand::TakeLeave,
        },
        Timer::Apiserver(timer) => match timer {
            apiserver::Timer::Reconnect => Errand::ReachStore,
            apiserver::Timer::Retry(_) => Errand::Retry,
            apiserver::Timer::TooLarge(_) => Errand::GiveUpRevision,
            apiserver::Timer::Bookmarks | apiserver::Timer::LastBookmark(_) => Errand::Bookmark,
            apiserver::Timer::GiveUpTurn(_) => Errand::TurnAway,
            apiserver::Timer::EndWatch(_) => Errand::EndWatch,
            apiserver::Timer::Compact => Errand::Compact,
            apiserver::Timer::Webhook(_) => Errand::GiveUpWebhook,
            apiserver::Timer::Bootstrap => Errand::CheckBasics,
        },
        Timer::Scheduler(timer) => match timer.wake {
            scheduler::Wake::Elect => Errand::Elect,
            scheduler::Wake::CycleDone => Errand::Decide,
            scheduler::Wake::Flush | scheduler::Wake::Sweep => Errand::TryPodsAgain,
            scheduler::Wake::Relist(_) => Errand::WatchAgain,
            scheduler::Wake::Restart => Errand::Restart,
        },
        Timer::Controllers(timer) => match timer.wake {
            controllers::Wake::Elect => Errand::Elect,
            controllers::Wake::Informer(_) => Errand::WatchAgain,
            controllers::Wake::Queue(_) => Errand::TakeDue,
            controllers::Wake::Restart => Errand::Restart,
        },
        Timer::Kubelet(timer) => match timer {
            kubelet::Timer::Heartbeat => Errand::RenewLease,
            kubelet::Timer::Register => Errand::Register,
            kubelet::Timer::Network => Errand::OpenNetwork,
            kubelet::Timer::Pods | kubelet::Timer::Node => Errand::WatchAgain,
            kubelet::Timer::Pod(_) => Errand::SeeToPod,
            kubelet::Timer::Stream(_) => Errand::Stream,
            kubelet::Timer::Heard(_) => Errand::HearAnswer,
        },
        Timer::Proxy(proxy::Timer::Informer(_)) => Errand::WatchAgain,
        Timer::Proxy(proxy::Timer::Write) => Errand::WriteRules,
        Timer::Addons(timer) => match timer {
            addons::Timer::Heard(_) | addons::Timer::Delivered(_) => Errand::HearAnswer,
            addons::Timer::Wake(_, addons::Wake::Cache(_)) => Errand::WatchAgain,
            addons::Timer::Wake(_, addons::Wake::Tasks) => Errand::TakeDue,
        },
        Timer::StandIns(_) => Errand::SeeToNodes,
        Timer::LoadBalancer(_) => Errand::Check,
        Timer::Terminal(_) => Errand::GoOn,
    }
}
