// The words of the check that the services can use their restored files.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

interface Denial {
  /** The volume or bind mount. */
  readonly subject: string;
  readonly service: string;
  /** User and group: `1000:1000`. */
  readonly user: string;
  /** Undefined if no other owner is known. After a runbook, only that of the top directory is. */
  readonly owner?: string | undefined;
}

const describeDenial = ({ subject, service, user, owner }: Denial, what: 'read' | 'write to'): string =>
  `service ${service} runs as ${user}, and cannot ${what} any file or folder of ${subject}, ${owner === undefined ? 'because the restored owners or permissions forbid it' : `which was restored with the owner ${owner}`}`;

const KEEP_OWNERS =
  'Make the backup job keep the owners and permissions of the files, for example with `cp -a` or `rsync -a`';

export const found = defineFindings({
  'service-cannot-read-files': (denial: Denial) => describeDenial(denial, 'read'),
  'workers-cannot-read-files': (denial: Denial) => ({
    text: `${describeDenial(denial, 'read')}. The drill cannot tell whether a process of root reads them instead`,
    advice: KEEP_OWNERS,
  }),
  'service-cannot-write-files': (denial: Denial & { mustWrite: boolean }) =>
    denial.mustWrite
      ? describeDenial(denial, 'write to')
      : {
          text: `${describeDenial(denial, 'write to')}. The drill cannot tell whether the service needs to write there`,
          advice: `${KEEP_OWNERS}. If the service only reads the files, mount them with :ro, or add \`read-only: true\` to their restore target`,
        },
  'service-cannot-write-some-files': (params: {
    subject: string;
    service: string;
    unwritableFiles: number;
    files: number;
  }) =>
    `${params.service} can't write ${params.unwritableFiles} of ${params.files} files and directories of ${params.subject}`,
  'file-access-no-service-started': () => 'no service that mounts the restored files has started',
  'file-access-services-are-root': () => 'the services run as root, so file permissions do not restrict them',
  'file-access-nothing-to-test': () => 'the restored volumes are empty, or only root reads them',
});

export const NAME = 'the services can use their files';

export const DOES_NOT_PROVE =
  'that they can use each file, or that a process can which was not running during the check';

export const describePass = (volumes: number): string =>
  `tested as the services' users in ${count(volumes, 'volume')}`;
