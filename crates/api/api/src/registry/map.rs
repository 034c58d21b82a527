//! A map from resources to values.

use super::Resource;
use orrery_sim::VecMap;

/// A map in the order of its keys that finds a built-in resource without a search. Every request
/// looks up several.
#[derive(Clone, Debug)]
pub struct ResourceMap<V> {
    /// The values of the built-in resources, by their index in the table.
    built_in: Vec<Option<V>>,
    custom: VecMap<Resource, V>,
}

impl<V> ResourceMap<V> {
    #[inline]
    pub fn get(&self, resource: Resource) -> Option<&V> {
        match self.built_in.get(resource.0 as usize) {
            Some(value) => value.as_ref(),
            None => self.custom.get(&resource),
        }
    }

    /// Returns the value of `resource`, after inserting the default if it has none.
    pub fn get_or_default(&mut self, resource: Resource) -> &mut V
    where
        V: Default,
    {
        if resource.is_custom() {
            return self.custom.entry(resource).or_default();
        }
        let at = resource.0 as usize;
        if self.built_in.len() <= at {
            self.built_in.resize_with(at + 1, || None);
        }
        self.built_in[at].get_or_insert_default()
    }

    /// Iterates over the entries in the order of their resources.
    pub fn iter(&self) -> impl Iterator<Item = (Resource, &V)> {
        let built_in = Resource::served().zip(&self.built_in);
        let built_in = built_in.filter_map(|(resource, value)| Some((resource, value.as_ref()?)));
        built_in.chain(self.custom.iter().map(|(resource, value)| (*resource, value)))
    }
}

impl<V> Default for ResourceMap<V> {
    fn default() -> Self {
        Self { built_in: Vec::new(), custom: VecMap::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn behaves_like_an_ordered_map() {
        let custom = Resource(1 << 31 | 5);
        let keys = [custom, Resource::SERVICES, Resource::LEASES, Resource::PODS, custom];
        let mut map = ResourceMap::<u32>::default();
        let mut expected = VecMap::<_, u32>::new();
        for key in keys {
            *map.get_or_default(key) += 1;
            *expected.entry(key).or_default() += 1;
            assert!(map.iter().eq(expected.iter().map(|(key, value)| (*key, value))));
            assert!(Resource::served().chain([custom]).all(|it| map.get(it) == expected.get(&it)));
        }
    }
}
