//! etcd cluster membership.
//!
//! Models etcd's server/etcdserver/api/membership/cluster.go. Invariant: membership is part of the
//! replicated state; it changes only when a conf change is applied, and IDs of removed members are
//! never reused.

use std::sync::Arc;

use super::rpc::{Error, Text};
use orrery_raft::{ConfChangeSingle, ConfChangeType};
use orrery_sim::{Address, Fingerprint, VecMap};

/// Maximum number of learners. Models etcd's --max-learners.
const LEARNERS_MAX: usize = 1;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MemberInfo {
    pub id: u64,
    /// The name; empty until the member first starts.
    pub name: Text,
    pub peer_urls: Vec<Text>,
    /// The client URLs; empty until the member first starts.
    pub client_urls: Vec<Text>,
    /// The network address of the first peer URL; `None` if it does not resolve.
    pub address: Option<Address>,
    /// True for a member that replicates the log but does not vote.
    pub is_learner: bool,
}

/// The current and removed members.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Membership {
    /// Sorted by ID. Every Raft message looks up its receiver among these few.
    members: Vec<Arc<MemberInfo>>,
    /// Removed members and their last addresses.
    removed: VecMap<u64, Option<Address>>,
}

/// A membership change, carried by the Raft conf change that enacts it.
#[derive(Clone, PartialEq, Debug)]
pub enum MemberChange {
    /// Adds a learner or a voter.
    Add(Arc<MemberInfo>),
    /// Promotes a learner to a voter.
    Promote(u64),
    /// Removes a member permanently.
    Remove(u64),
    /// Changes a member's peer URLs.
    Update {
        id: u64,
        peer_urls: Vec<Text>,
        /// The network address of the first peer URL.
        address: Option<Address>,
    },
}

impl MemberInfo {
    /// Returns whether the member has ever started.
    pub fn is_started(&self) -> bool {
        !self.name.is_empty()
    }
}

impl MemberChange {
    /// Returns the ID of the affected member.
    pub fn id(&self) -> u64 {
        match self {
            Self::Add(member) => member.id,
            Self::Promote(id) | Self::Remove(id) | Self::Update { id, .. } => *id,
        }
    }

    /// Returns the corresponding Raft conf change.
    pub fn raft(&self) -> ConfChangeSingle {
        let kind = match self {
            Self::Add(member) if member.is_learner => ConfChangeType::AddLearnerNode,
            Self::Add(_) | Self::Promote(_) => ConfChangeType::AddNode,
            Self::Remove(_) => ConfChangeType::RemoveNode,
            Self::Update { .. } => ConfChangeType::UpdateNode,
        };
        ConfChangeSingle { kind, node_id: self.id() }
    }
}

impl Membership {
    /// Creates the membership of a new cluster.
    pub fn of(initial_members: &[Arc<MemberInfo>]) -> Self {
        let mut membership = Self::default();
        initial_members.iter().for_each(|member| membership.add(member));
        membership
    }

    fn add(&mut self, member: &Arc<MemberInfo>) {
        match self.members.binary_search_by_key(&member.id, |other| other.id) {
            Ok(at) => self.members[at] = member.clone(),
            Err(at) => self.members.insert(at, member.clone()),
        }
    }

    #[inline]
    pub fn get(&self, id: u64) -> Option<&Arc<MemberInfo>> {
        self.members.iter().find(|member| member.id == id)
    }

    /// Returns all members, ordered by ID.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<MemberInfo>> {
        self.members.iter()
    }

    /// Returns the voting members, ordered by ID.
    pub fn voters(&self) -> impl Iterator<Item = &Arc<MemberInfo>> {
        self.iter().filter(|member| !member.is_learner)
    }

    pub fn len(&self) -> usize {
        self.members.len()
    }

    pub fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    pub fn is_removed(&self, id: u64) -> bool {
        !self.removed.is_empty() && self.removed.contains_key(&id)
    }

    /// Returns the last address of a removed member.
    pub fn removed_from(&self, id: u64) -> Option<Address> {
        self.removed.get(&id).copied().flatten()
    }

    /// Returns an ID that has never been used. etcd derives IDs from the time and the URLs;
    /// sequential IDs are easier for users to remember.
    pub fn next_id(&self) -> u64 {
        self.iter().map(|member| &member.id).chain(self.removed.keys()).max().map_or(1, |id| id + 1)
    }

    /// Validates a change. Models ValidateConfigurationChange.
    pub fn check(&self, change: &MemberChange) -> Result<(), Error> {
        let existing = |id| self.get(id).ok_or(Error::MemberNotFound);
        let check_urls_unused = |id: u64, urls: &[Text]| {
            let mut others = self.iter().filter(|member| member.id != id);
            let is_taken = others.any(|other| other.peer_urls.iter().any(|url| urls.contains(url)));
            if is_taken { Err(Error::PeerUrlExists) } else { Ok(()) }
        };
        match change {
            MemberChange::Add(member) => {
                if self.get(member.id).is_some() || self.is_removed(member.id) {
                    return Err(Error::MemberExists);
                }
                check_urls_unused(member.id, &member.peer_urls)?;
                let learners = self.iter().filter(|member| member.is_learner).count();
                match member.is_learner && learners >= LEARNERS_MAX {
                    true => Err(Error::TooManyLearners),
                    false => Ok(()),
                }
            }
            MemberChange::Promote(id) if existing(*id)?.is_learner => Ok(()),
            MemberChange::Promote(_) => Err(Error::NotLearner),
            MemberChange::Remove(id) => existing(*id).map(drop),
            MemberChange::Update { id, peer_urls, .. } => {
                existing(*id)?;
                check_urls_unused(*id, peer_urls)
            }
        }
    }

    /// Applies an already validated change.
    pub fn apply(&mut self, change: &MemberChange) {
        match change {
            MemberChange::Add(member) => self.add(member),
            MemberChange::Promote(id) => self.edit(*id, |member| member.is_learner = false),
            MemberChange::Remove(id) => {
                let address = self.get(*id).and_then(|member| member.address);
                self.members.retain(|member| member.id != *id);
                self.removed.insert(*id, address);
            }
            MemberChange::Update { id, peer_urls, address } => self.edit(*id, |member| {
                member.peer_urls = peer_urls.clone();
                member.address = *address;
            }),
        }
    }

    /// Records the name and client URLs that a member published.
    pub fn publish(&mut self, id: u64, name: &Text, client_urls: &[Text]) {
        self.edit(id, |member| {
            member.name = name.clone();
            member.client_urls = client_urls.to_vec();
        });
    }

    /// Returns whether enough members have started to add a voter. Models IsReadyToAddVotingMember.
    pub fn is_ready_to_add_voter(&self) -> bool {
        let (voters, started) = self.count_voters(None);
        // A single-member cluster may always grow.
        started == 1 && voters == 1 || started > voters.div_ceil(2)
    }

    /// Returns whether enough members have started to promote a learner, which itself counts as
    /// started. Models IsReadyToPromoteMember.
    pub fn is_ready_to_promote(&self) -> bool {
        let (voters, started) = self.count_voters(None);
        started + 1 > voters.div_ceil(2)
    }

    /// Returns whether enough started members remain without voter `id`. Models
    /// IsReadyToRemoveVotingMember.
    pub fn is_ready_to_remove(&self, id: u64) -> bool {
        let (voters, started) = self.count_voters(Some(id));
        started > voters / 2
    }

    /// Adds the membership to a hash.
    pub fn fingerprint(&self, hash: &mut Fingerprint) {
        for member in self.iter() {
            hash.u64(member.id << 1 | u64::from(member.is_learner));
            hash.str(&member.name);
            member.peer_urls.iter().for_each(|url| hash.str(url));
        }
    }

    /// Returns the numbers of voters and of started voters, excluding `without`.
    fn count_voters(&self, without: Option<u64>) -> (usize, usize) {
        let voters = || self.voters().filter(|member| Some(member.id) != without);
        (voters().count(), voters().filter(|member| member.is_started()).count())
    }

    fn edit(&mut self, id: u64, edit: impl FnOnce(&mut MemberInfo)) {
        if let Some(member) = self.members.iter_mut().find(|member| member.id == id) {
            edit(Arc::make_mut(member));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(id: u64, name: &str, is_learner: bool) -> Arc<MemberInfo> {
        Arc::new(MemberInfo {
            id,
            name: name.into(),
            peer_urls: vec![format!("https://10.0.0.{id}:2380").into()],
            client_urls: Vec::new(),
            address: None,
            is_learner,
        })
    }

    #[track_caller]
    fn check(members: &[Arc<MemberInfo>], change: MemberChange, expected: Result<(), Error>) {
        assert_eq!(Membership::of(members).check(&change), expected, "{change:?}");
    }

    #[test]
    fn invalid_changes_are_rejected() {
        let two = [member(1, "a", false), member(2, "b", true)];
        let add = |id, is_learner| MemberChange::Add(member(id, "", is_learner));
        check(&two, add(3, false), Ok(()));
        check(&two, add(2, false), Err(Error::MemberExists));
        check(&two, add(3, true), Err(Error::TooManyLearners));
        check(&two, MemberChange::Promote(1), Err(Error::NotLearner));
        check(&two, MemberChange::Promote(2), Ok(()));
        check(&two, MemberChange::Remove(9), Err(Error::MemberNotFound));
        let peer_urls = vec!["https://10.0.0.2:2380".into()];
        let update = MemberChange::Update { id: 1, peer_urls, address: None };
        check(&two, update, Err(Error::PeerUrlExists));
    }

    #[test]
    fn ids_are_never_reused() {
        let mut membership = Membership::of(&[member(1, "a", false), member(2, "b", false)]);
        membership.apply(&MemberChange::Remove(2));
        assert_eq!(membership.next_id(), 3);
        let again = MemberChange::Add(member(2, "", false));
        assert_eq!(membership.check(&again), Err(Error::MemberExists));
    }

    #[test]
    fn changes_keep_a_quorum_of_started_members() {
        let of = |names: &[&str]| {
            let members = (1..).zip(names).map(|(id, name)| member(id, name, false));
            Membership::of(&members.collect::<Vec<_>>())
        };
        assert!(of(&["a"]).is_ready_to_add_voter());
        assert!(!of(&["a", ""]).is_ready_to_add_voter());
        assert!(of(&["a", "b", "c"]).is_ready_to_add_voter());
        assert!(!of(&["a", "b", ""]).is_ready_to_remove(1));
        assert!(of(&["a", "b", ""]).is_ready_to_remove(3));
        assert!(!of(&["a"]).is_ready_to_remove(1));
        assert!(of(&["a", ""]).is_ready_to_promote());
    }
}
