//! Name truncation. The end of a name is kept, because it distinguishes pods.

/// Truncates a host name to `px` pixels, at `letter_px` per character. Keeps both ends if they fit,
/// otherwise the end.
pub fn host_name(name: &str, px: f64, letter_px: f64) -> String {
    let max = (px / letter_px).floor().max(2.0) as usize;
    if max < 14 { short_name(name, max) } else { keep_ends(name, max) }
}

/// Truncates `name` to `max` characters by dropping the front: `…-2xk7p` for
/// `order-tracking-6d4b8f7c9-2xk7p`. A pod's prefix names its owner, which its color already shows.
pub fn short_name(name: &str, max: usize) -> String {
    let length = name.chars().count();
    if length <= max {
        return name.to_string();
    }
    if let Some((_, tail)) = name.rsplit_once('-')
        && !tail.is_empty()
        && tail.chars().count() + 2 <= max
    {
        return format!("…-{tail}");
    }
    keep_end(name, max)
}

/// Truncates `name` to an ellipsis and its last `max - 1` characters.
pub fn keep_end(name: &str, max: usize) -> String {
    let length = name.chars().count();
    if length <= max {
        return name.to_string();
    }
    let kept: String = name.chars().skip(length - max.saturating_sub(1)).collect();
    format!("…{kept}")
}

/// Truncates `name` to `max` characters with an ellipsis in the middle. A host's prefix names its
/// pool or role, and its suffix identifies it.
pub fn keep_ends(name: &str, max: usize) -> String {
    let length = name.chars().count();
    if length <= max {
        return name.to_string();
    }
    let tail = max / 2;
    let head = max.saturating_sub(tail + 1);
    let front: String = name.chars().take(head).collect();
    let back: String = name.chars().skip(length - tail).collect();
    format!("{front}…{back}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_names_keep_their_suffix() {
        let check = |name, max, expected| assert_eq!(short_name(name, max), expected);
        check("redis-0", 10, "redis-0");
        check("order-tracking-6d4b8f7c9-2xk7p", 10, "…-2xk7p");
        check("order-tracking-6d4b8f7c9-2xk7p", 6, "…2xk7p");
        check("averyverylongname", 8, "…ongname");
        check("파드-하나-둘셋", 7, "…-둘셋");
    }

    #[test]
    fn hosts_keep_both_ends() {
        assert_eq!(keep_ends("node-1", 10), "node-1");
        assert_eq!(host_name("pool-a1b2-node-01", 60.0, 6.7), "…-01");
        assert_eq!(host_name("pool-a1b2-node-01", 200.0, 6.7), "pool-a1b2-node-01");
        let long = "gke-pool-default-e2-standard-17";
        assert_eq!(keep_ends(long, 11), "gke-p…rd-17");
        assert_eq!(keep_ends(long, 11).chars().count(), 11);
    }
}
