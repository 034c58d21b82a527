//! Amounts of CPU and memory, which read the same in both languages.

/// Formats millicores compactly: `500m`, `1.5`, `2`.
pub fn cores(amount_milli: u64) -> String {
    match (amount_milli / 1000, amount_milli % 1000) {
        (0, 0) => "0".to_string(),
        (0, milli) => format!("{milli}m"),
        (whole, 0) => whole.to_string(),
        (whole, milli) => format!("{whole}.{}", milli / 100),
    }
}

/// Formats bytes compactly: `256Mi`, `1.5Gi`.
pub fn bytes(amount: u64) -> String {
    const MI: u64 = 1 << 20;
    const GI: u64 = 1 << 30;
    match amount {
        0 => "0".to_string(),
        small if small < GI => format!("{}Mi", small / MI),
        large if large % GI == 0 => format!("{}Gi", large / GI),
        large => format!("{}.{}Gi", large / GI, large % GI * 10 / GI),
    }
}
