//! Access control lists. They are stored and returned, but not enforced.

use std::fmt;
use std::sync::Arc;

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use text::{Text, text};

/// The letter of each bit of `ZooDefs.Perms`, in the order in which `zkCli.sh` prints them.
const PERMISSIONS: [(char, u8); 5] = [('c', 4), ('d', 8), ('r', 1), ('w', 2), ('a', 16)];

/// The permissions of one identity, spelled `scheme:id:cdrwa`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AclEntry {
    pub scheme: Word,
    pub id: Word,
    /// The bits of `ZooDefs.Perms`.
    pub permissions: u8,
}

impl AclEntry {
    pub const READ: u8 = 1;
    pub const ALL: u8 = 31;

    /// Grants these permissions to everyone.
    pub fn anyone(permissions: u8) -> AclEntry {
        AclEntry { scheme: "world".into(), id: "anyone".into(), permissions }
    }

    /// Parses the displayed form. The id may contain colons.
    ///
    /// # Errors
    /// A part is missing, or a letter is unknown.
    pub fn parse(text: &str) -> Result<AclEntry, Text> {
        let bit = |letter| PERMISSIONS.iter().find(|(known, _)| *known == letter).map(|(_, bit)| bit);
        let entry = text.split_once(':').and_then(|(scheme, rest)| {
            let (id, letters) = rest.rsplit_once(':')?;
            let permissions = letters.chars().try_fold(0, |bits, letter| Some(bits | bit(letter)?))?;
            Some(AclEntry { scheme: scheme.into(), id: id.into(), permissions })
        });
        entry.ok_or_else(|| text!("invalid ACL `{text}`: expected an entry such as `world:anyone:cdrwa`"))
    }
}

impl fmt::Display for AclEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let granted = PERMISSIONS.iter().filter(|(_, bit)| self.permissions & bit != 0);
        write!(f, "{}:{}:{}", self.scheme, self.id, granted.map(|(letter, _)| letter).collect::<String>())
    }
}

text::inspect_as_display!(AclEntry);

/// The ACL of a znode. The default grants everything to everyone (`OPEN_ACL_UNSAFE`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, text::Inspect)]
pub struct Acl(Option<Arc<[AclEntry]>>);

impl Acl {
    /// Without entries, it is the default.
    pub fn new(entries: Vec<AclEntry>) -> Acl {
        let is_open = entries.iter().all(|entry| *entry == AclEntry::anyone(AclEntry::ALL));
        Acl((!is_open).then(|| entries.into()))
    }

    pub fn entries(&self) -> Vec<AclEntry> {
        self.0.as_ref().map_or_else(|| vec![AclEntry::anyone(AclEntry::ALL)], |entries| entries.to_vec())
    }
}
