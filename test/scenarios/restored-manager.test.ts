// A restored manager that looks right and is not. One drill has all faults, and each turns the check red that was made for it.
import { X509Certificate } from 'node:crypto';
import { beforeAll, expect, test } from 'vitest';
import { lostKey } from '../../drills/autolocked-swarm.drill.ts';
import {
  acknowledgedConfigsPresent,
  writeConfigsDuring,
  type Written,
} from '../../fixtures/config-writer.ts';
import { Notes } from '../../fixtures/notes/notes.ts';
import { type Check, checks, methods, type Swarm } from '../../src/index.ts';
import type { Objects } from '../../src/lab/swarm/inventory.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { outcome, resultOf } from '../support/control.ts';
import { recordFault } from '../support/record-fault.ts';
import { replacing, swarmWith } from '../support/swarm-lab.ts';

const { plan } = lostKey;
const OF_AUTOLOCK = ['restore refused', 'unlock key as expected', 'swarm locked'];

const MISTAKES = [
  'docker config rm written-3',
  'docker swarm update --autolock=false',
  'printf placeholder | docker secret create placeholder -',
  'docker service update --quiet --secret-rm notes_key --secret-add source=placeholder,target=notes_key notes_pad',
];

const CERTIFICATE = '/var/lib/docker/swarm/certificates/swarm-node.crt';
/** A certificate whose end has passed. */
const EXPIRED = `-----BEGIN CERTIFICATE-----
MIIBEDCBt6ADAgECAgEBMAoGCCqGSM49BAMCMBIxEDAOBgNVBAMMB2V4cGlyZWQw
HhcNMjAwMTAxMDAwMDAwWhcNMjAwMzMxMDAwMDAwWjASMRAwDgYDVQQDDAdleHBp
cmVkMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEJ40Qa5WMFdnHOG+KaVV8qkO/
73LN6sgjnrMGtaLeNgk/ylHqEaABTnsYbKqAJeCFbKzSgzVCRWBbYMxSSeOqCTAK
BggqhkjOPQQDAgNIADBFAiBWXN8/fl8iQcYo9cmZcAwXT0iCMFJiT/+kKIZTKHZ+
8AIhAK2w2EM0GljykKMurDerEc8m4aGKwtQtZdpGv6/gpcPL
-----END CERTIFICATE-----
`;

/** A step among the checks, so that the engine has no time to write its certificate again. */
const expireCertificate = (swarm: Swarm): Check => ({
  name: 'the certificate was valid, and is replaced',
  required: true,
  doesNotProve: 'anything',
  covers: [],
  async observe() {
    const node = swarm.node('manager-1');
    const { validTo } = new X509Certificate(await node.exec(['cat', CERTIFICATE]));
    await node.exec(['sh', '-c', `cat >${CERTIFICATE}`], { input: EXPIRED });
    return { compared: 1, differences: Date.parse(validTo) > Date.now() ? [] : [`it ended ${validTo}`] };
  },
});

/** The swarm as an operator sees it who believes that its manager has moved. The check only compares the address. */
const asMoved = (swarm: Swarm): Swarm =>
  swarmWith(swarm, replacing(swarm.node('manager-1'), { address: '192.0.2.1' }));

let report: Report;
beforeAll(async () => {
  let written: Written = { before: [], during: 0 };
  report = await outcome(() => ({
    ...plan,
    objectives: {},
    async backup({ swarm, vault }) {
      // With the unlock key, which the drill takes to be lost.
      const { result: state, ...counted } = await writeConfigsDuring(swarm, () =>
        vault.keep(methods.swarmState(), swarm),
      );
      written = counted;
      return { state, files: await vault.keep(methods.volumeArchive(), await new Notes(swarm).volume()) };
    },
    async restore(context) {
      const restored = await plan.restore(context);
      await (await restored.swarm.manager()).exec(['sh', '-euc', MISTAKES.join('\n')]);
      return restored;
    },
    verify(context) {
      const { swarm } = context.restored;
      const { mounted } = context.baseline as unknown as { mounted: Objects };
      return [
        ...plan.verify(context).filter(({ name }) => OF_AUTOLOCK.includes(name)),
        acknowledgedConfigsPresent(swarm, written),
        checks.managersAtTheirAddresses(asMoved(swarm)),
        checks.newTaskHasItsFiles(swarm, new Notes(swarm).service, mounted),
        expireCertificate(swarm),
        checks.certificatesValid(swarm),
      ];
    },
  }));
});

test.for<[string, string, object]>([
  [
    'restore refused',
    'the unlock key that is said to be lost is in the backup',
    { differences: ['expected the restore to be refused (no-unlock-key): it restored the swarm'] },
  ],
  [
    'swarm locked',
    'autolock is off after the restore',
    { reasons: expect.arrayContaining([expect.objectContaining({ code: 'autolock-off' })]) },
  ],
  [
    'unlock key as expected',
    'autolock is off after the restore',
    { differences: [expect.stringMatching(/has none$/)] },
  ],
  [
    'changes from before the copy present',
    'a change that was acknowledged before the copy is missing',
    { differences: ['config written-3: was acknowledged before the copy and is missing'] },
  ],
  ['managers at their addresses', 'a manager is at its old address', {}],
  [
    'new task has its files',
    'the service was updated with a placeholder for its secret',
    { reasons: [{ code: 'mounted-file-changed', subject: expect.stringContaining('notes_key') }] },
  ],
  [
    'certificates valid',
    'a node has an expired certificate',
    {
      reasons: [
        {
          code: 'node-certificate-expired',
          subject: 'manager-1',
          params: { expiredAt: expect.stringMatching(/^2020-/) },
        },
      ],
    },
  ],
])('"%s" fails when %s', async ([check, fault, sees]) => {
  await recordFault(report, check, fault);
  expect(resultOf(report, check)).toMatchObject({ result: 'fail', ...sees });
});

test('the restore gives the manager a valid certificate, and the drill is red', () => {
  expect(resultOf(report, 'the certificate was valid, and is replaced').result).toBe('pass');
  expect(report.verdict, report.reason).toBe('not-recovered');
});
