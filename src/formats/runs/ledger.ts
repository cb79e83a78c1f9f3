// What the ledger entries of earlier releases lack. They are signed, so it is derived from what they have.

/**
 * Returns the drills whose findings are closed. Early `closed-by` entries name no drill: they count only if there are as many of them as
 * failed drills that no other entry names.
 */
export function nameClosedDrills(
  closings: readonly (string | undefined)[],
  failed: readonly string[],
): string[] {
  const named = closings.filter((drill) => drill !== undefined);
  const rest = failed.filter((drill) => !named.includes(drill));
  return rest.length <= closings.length - named.length ? [...named, ...rest] : named;
}

/**
 * Says what has happened to a drill's list of earlier backups between two runs, of which one has no `lists`. Such runs recorded the digest
 * of the file. That proves nothing on a branch, from which the fields come back in another order.
 * @param found by the later run, as its plan has it @param left by the run before
 */
export function compareFileDigests(
  found: string | undefined,
  left: string | undefined,
  { isOnBranch }: { readonly isOnBranch: boolean },
): 'missing' | 'changed' | undefined {
  if (found === undefined) return 'missing';
  return isOnBranch || found === left ? undefined : 'changed';
}
