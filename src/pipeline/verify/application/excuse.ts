// Turns a finding about absent files or rows into a remark, if the restore matches production's manifest.
import type { Finding } from '../../../model/finding.ts';

export const asInProduction = <T extends Finding>(finding: T): Omit<T, 'is'> & { readonly is: 'remark' } => ({
  ...finding,
  text: `${finding.text} (the same in production, according to its manifest)`,
  params: { ...finding.params, isAsInProduction: true },
  is: 'remark',
});
