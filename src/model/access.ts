// Who may use a file, and whether a restore has preserved that.

/** The owner, the group and the permission bits of a file or directory. */
export type Access = readonly [uid: number, gid: number, mode: number];

/** Whether the original owner can still read, write and execute what it could. It counts as a member of the original group only. */
export function keepsAccess(original: Access, restored: Access): boolean {
  const [user, group] = original;
  const rights = ([uid, gid, mode]: Access): number => {
    if (user === 0) return mode & 0o111 ? 7 : 6;
    if (uid === user) return (mode >> 6) & 7;
    return (gid === group ? mode >> 3 : mode) & 7;
  };
  return (rights(original) & ~rights(restored)) === 0;
}
