// Node images for the tested engine versions: pulled by digest, or built from the Debian release that has the version.
import { DrillError, labFailure } from '../../support/errors.ts';
import type { DebianRecipe, EngineVersion, ImageRecipe, LabFacts } from '../lab.ts';
import { matchesVersion, type TestedVersion } from '../../support/engine-version.ts';
import { isOffline } from '../named/offline.ts';

const OTHER_PACKAGES = ['iptables', 'iproute2', 'procps', 'mount', 'netcat-openbsd', 'openssl'];
const changes = ['VOLUME /var/lib/docker'];

/** CA certificates for registries. Installing the package would double the build time. */
const addCertificates = `chroot "$1" sh -ec '
  cd /tmp
  apt-get download ca-certificates || { apt-get update && apt-get download ca-certificates; }
  dpkg-deb --extract ca-certificates_*.deb /
  rm ca-certificates_*.deb
  mkdir -p /etc/ssl/certs
  cat /usr/share/ca-certificates/mozilla/*.crt >/etc/ssl/certs/ca-certificates.crt'`;

/** A Debian release may move on to another version. */
const requireVersion = (version: EngineVersion): string =>
  `chroot "$1" dockerd --version | grep -qF 'version ${version}.' || { echo "expected engine ${version}, this Debian release has: $(chroot "$1" dockerd --version)" >&2; exit 1; }`;

/** Debian 13. */
const debian26: DebianRecipe = {
  packages: ['docker.io', 'docker-cli', ...OTHER_PACKAGES],
  after: [addCertificates],
  changes,
};

/** Builds from the Debian release with that version. */
const debianWith = (version: EngineVersion, suite: string, packages: readonly string[]): DebianRecipe => ({
  suite,
  packages: [...packages, ...OTHER_PACKAGES],
  after: [addCertificates, requireVersion(version)],
  changes,
});

/** Digests are those of multi-platform images. `requireEngineVersion` verifies the version of each node. */
const RECIPES: Readonly<Record<TestedVersion, Omit<ImageRecipe, 'role'>>> = {
  '20.10': {
    registry: 'docker:20.10-dind@sha256:af96c680a7e1f853ebdd50c1e0577e5df4089b033102546dd6417419564df3b5',
    debian: debianWith('20.10', 'bookworm', ['docker.io']),
  },
  '26.1': {
    registry: 'docker:26.1-dind@sha256:dd43b430341a40d88f4f30edb03865daa9d6fa39c9b1da70f27e2a89cec3eae1',
    debian: debian26,
  },
  '28.5': {
    registry: 'docker:28.5.2-dind@sha256:2a232a42256f70d78e3cc5d2b5d6b3276710a0de0596c145f627ecfae90282ac',
    debian: debianWith('28.5', 'sid', ['docker.io', 'docker-cli']),
  },
};

/** For nodes without a requested version, and for the engine of the embedded lab. */
export const nodeRecipe = {
  role: 'node',
  registry: 'docker:28.5.2-dind',
  debian: debian26,
} satisfies ImageRecipe;

export const nodeRecipeOf = (version: TestedVersion): ImageRecipe => ({ role: 'node', ...RECIPES[version] });

/** Role of a node image in the lab. @param version default: the lab's own */
export const nodeRole = (version: EngineVersion | undefined): string =>
  version === undefined ? nodeRecipe.role : `${nodeRecipe.role}-${version}`;

/** The embedded lab builds the images of tested versions, and never pulls them. */
function howToGetNodeImage(kind: LabFacts['kind']): string {
  if (kind === 'embedded')
    return 'Check that this machine can download Debian packages, and run the drill again.';
  return isOffline()
    ? 'Run the drill without --offline, so that swarm-drill can pull the image.'
    : 'Check that the Docker engine can pull from the registry, and run the drill again.';
}

/** @returns the reference of the node image @throws DrillError `no-image` */
export function nodeImage({ kind, images, missingEngines = [] }: LabFacts, version?: EngineVersion): string {
  const role = nodeRole(version);
  const image = images.find((candidate) => candidate.role === role);
  if (image) return image.reference;
  const missing = missingEngines.find((one) => one.version === version);
  if (missing)
    throw labFailure(
      kind === 'embedded' && missing.hint === undefined
        ? `the image for lab nodes with Docker ${missing.version} could not be built from Debian packages: ${missing.reason}`
        : `this machine has no image for lab nodes with Docker ${missing.version}: ${missing.reason}`,
      {
        code: 'no-image',
        hint: `${missing.hint ?? howToGetNodeImage(kind)} Or choose another Docker version, in the drill or with --engine-version.`,
      },
    );
  throw new DrillError(
    `the drill needs a node with Docker ${version}, but does not declare that version in the options of \`drill()\``,
    {
      code: 'no-image',
      blame: 'usage',
      hint: `Declare the version: \`drill('…', { otherEngineVersions: ['${version}'], … })\`. To run all nodes on this version, write \`drill('…', { engineVersion: '${version}', … })\` instead.`,
    },
  );
}

/** @param actual as the engine reports it, e.g. `26.1.5+dfsg1` @throws DrillError `engine-version` */
export function requireEngineVersion(node: string, expected: EngineVersion, actual: string): void {
  if (matchesVersion(actual, expected)) return;
  throw labFailure(
    `the node ${node} should run Docker ${expected}, but its image contains Docker ${actual}`,
    {
      code: 'engine-version',
      node,
      hint: `Find the node image for Docker ${expected} with \`docker images docker\` or \`docker images swarm-drill/node\`. Delete it with \`docker image rm\`, and run the drill again to get a fresh image. If the error remains, your registry has the wrong image under that name.`,
    },
  );
}
