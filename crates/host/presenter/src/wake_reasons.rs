//! Maps component timers to the wake-up reasons shown on the page.

use orrery_addons as addons;
use orrery_apiserver as apiserver;
use orrery_cluster::Timer;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_view::story::WakeReason;

/// Returns the reason that `timer` wakes its component.
pub(crate) fn of(timer: &Timer) -> WakeReason {
    match timer {
        Timer::Etcd(timer) => match timer {
            etcd::Timer::Tick => WakeReason::Tick,
            etcd::Timer::Persisted => WakeReason::Persist,
            etcd::Timer::Applied => WakeReason::Apply,
            etcd::Timer::Removed => WakeReason::TakeLeave,
        },
        Timer::Apiserver(timer) => match timer {
            apiserver::Timer::Reconnect => WakeReason::ReachStore,
            apiserver::Timer::Retry(_) => WakeReason::Retry,
            apiserver::Timer::TooLarge(_) => WakeReason::GiveUpRevision,
            apiserver::Timer::Bookmarks | apiserver::Timer::LastBookmark(_) => WakeReason::Bookmark,
            apiserver::Timer::GiveUpTurn(_) => WakeReason::QueueTimeout,
            apiserver::Timer::EndWatch(_) => WakeReason::EndWatch,
            apiserver::Timer::Compact => WakeReason::Compact,
            apiserver::Timer::Webhook(_) => WakeReason::WebhookTimeout,
            apiserver::Timer::Bootstrap => WakeReason::CheckBasics,
        },
        Timer::Scheduler(timer) => match timer.wake {
            scheduler::Wake::Elect => WakeReason::Elect,
            scheduler::Wake::CycleDone => WakeReason::Decide,
            scheduler::Wake::Flush | scheduler::Wake::Sweep => WakeReason::TryPodsAgain,
            scheduler::Wake::Relist(_) => WakeReason::WatchAgain,
            scheduler::Wake::Restart => WakeReason::Restart,
        },
        Timer::Controllers(timer) => match timer.wake {
            controllers::Wake::Elect => WakeReason::Elect,
            controllers::Wake::Informer(_) => WakeReason::WatchAgain,
            controllers::Wake::Queue(_) => WakeReason::TakeDue,
            controllers::Wake::Restart => WakeReason::Restart,
        },
        Timer::Kubelet(timer) => match timer {
            kubelet::Timer::Heartbeat => WakeReason::RenewLease,
            kubelet::Timer::Register => WakeReason::Register,
            kubelet::Timer::Network => WakeReason::OpenNetwork,
            kubelet::Timer::Pods | kubelet::Timer::Node => WakeReason::WatchAgain,
            kubelet::Timer::Pod(_) => WakeReason::SeeToPod,
            kubelet::Timer::Stream(_) => WakeReason::Stream,
            kubelet::Timer::Heard(_) => WakeReason::DeliverResponse,
        },
        Timer::Proxy(proxy::Timer::Informer(_)) => WakeReason::WatchAgain,
        Timer::Proxy(proxy::Timer::Write | proxy::Timer::Delay) => WakeReason::SyncProxyRules,
        Timer::Addons(timer) => match timer {
            addons::Timer::ProxyResponse(_) | addons::Timer::CloudResponse(_) => {
                WakeReason::DeliverResponse
            }
            addons::Timer::Wake(_, addons::Wake::Cache(_)) => WakeReason::WatchAgain,
            addons::Timer::Wake(_, addons::Wake::Tasks) => WakeReason::TakeDue,
        },
        Timer::StandIns(_) => WakeReason::SeeToNodes,
        Timer::LoadBalancer(_) => WakeReason::Check,
        Timer::Terminal(_) => WakeReason::GoOn,
    }
}
