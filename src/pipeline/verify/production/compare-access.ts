// Compares the owners and modes of restored files and directories with production's.
import { type Access, keepsAccess } from '../../../model/access.ts';
import type { Differences } from './differences.ts';
import { type FileEntry, SYMLINK } from './manifest/format.ts';

/** Numbers of files and directories. */
export class ComparedAccess {
  /** Files whose owner the manifest has, and the restore's listing has not. */
  unlisted = 0;
  /** They have another owner or mode, but production's owner can use them as before. */
  harmless = 0;
  /** The first that production's owner can't use as before. */
  example: { readonly original: Access; readonly restored: Access } | undefined;

  /** Adds it to `differences` if it has lost access. */
  add([path, bytes, , original]: FileEntry, restored: FileEntry[3], differences: Differences): void {
    if (original === undefined || original === SYMLINK || restored === SYMLINK) return;
    if (restored === undefined) this.unlisted += Number(bytes !== null);
    else if (keepsAccess(original, restored))
      this.harmless += Number(original.some((number, at) => number !== restored[at]));
    else {
      this.example ??= { original, restored };
      differences.add({ cause: 'access', id: 'access', pattern: path, files: 1, bytes: bytes ?? 0 });
    }
  }
}
