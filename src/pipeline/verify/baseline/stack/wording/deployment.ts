// The words of the checks that a stack or a Compose project is deployed as it was.
import { defineFindings } from '../../../../../model/finding.ts';
import { OMITTED_PROPERTIES } from '../rebuilt-objects.ts';

export const found = defineFindings({
  'service-lacks-containers': ({ difference }: { subject: string; difference: string }) => difference,
});

export const DOES_NOT_PROVE = {
  containers: 'that the programs in them work: the application checks do',
  rebuiltInventory:
    'the bytes in volumes, the values of secrets, that tasks run, or that the new nodes have the same labels and engine settings',
} as const;

export const EXPECTED_TO_DIFFER = `expected to differ after a rebuild: cluster identity, join tokens, ${OMITTED_PROPERTIES}`;

export const describeAdditional = (kind: string): string => `additional ${kind}`;
