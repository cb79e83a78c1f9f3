// Which files a manifest opens, and which it leaves out.
import { expect, test } from 'vitest';
import { hashableIn } from '../../../../src/operations/manifest/files/hashable.ts';
import type { LiveContainer } from '../../../../src/operations/manifest/live.ts';
import {
  hashSample,
  type Sample,
  sqliteCandidates,
} from '../../../../src/operations/manifest/files/samples.ts';
import { outputMatcher } from '../../../../src/operations/manifest/output.ts';
import { isSecretFile } from '../../../../src/pipeline/verify/production/manifest/secret-files.ts';

function pick(sample: Sample, files: number, bytes: number): string[] {
  for (let number = 0; number < files; number++) sample.offer([`photos/${number}.jpg`, bytes, 0]);
  return sample.files().map(([path]) => path);
}

test('the hash sample is bounded by files and by bytes', () => {
  const sizeOfSample = (bytes: number) =>
    pick(
      hashSample(1, () => true),
      1000,
      bytes,
    ).length;
  expect([1, 30e6, 101e6].map(sizeOfSample)).toEqual([100, 3, 0]);
});

test('the hash sample is the same all day, and reaches almost every file over time', () => {
  const onDay = (day: number) =>
    pick(
      hashSample(20_000 + day, () => true),
      1000,
      1,
    );
  expect(onDay(0)).toEqual(onDay(0));
  expect(new Set(Array.from({ length: 60 }, (_, day) => onDay(day)).flat()).size).toBeGreaterThan(990);
});

test('only files of whole pages may be SQLite, and a block store does not crowd out a database', () => {
  expect(pick(sqliteCandidates(), 10, 4097)).toEqual([]);
  const sample = sqliteCandidates();
  expect(pick(sample, 20_000, 4096)).toHaveLength(5000);
  for (const path of ['state', 'a/b/c/index.db']) sample.offer([path, 4096, 0]);
  expect(pick(sample, 0, 0).slice(0, 2)).toEqual(['a/b/c/index.db', 'state']);
});

test('keys, env files and credentials are secret', () => {
  const secret = ['.env', 'a/.env.prod', 'db.env', 'tls.pem', 'id_ed25519', '/run/secrets/db', '.htpasswd'];
  expect([...secret, 'envelope.png', 'keycloak/logo.png'].filter(isSecretFile)).toEqual(secret);
});

test("a listing leaves out the output, its temporary file and other nodes' manifests", () => {
  const own = ['a/state.gz', 'state.gz.12.tmp', 'manifest-web-2.json.gz'];
  expect([...own, 'estate.gz', 'manifest.json'].filter(outputMatcher('/srv/state.gz'))).toEqual(own);
});

test("a mount of a whole project has no hash of another service's secrets, env file or data directory", () => {
  const inspection = {
    Config: { Image: 'postgres:17', Labels: { 'com.docker.compose.project.environment_file': '/shop/vars' } },
    Mounts: [
      { Source: '/shop/db', Destination: '/var/lib/postgresql/data' },
      { Source: '/shop/login', Destination: '/run/secrets/login' },
    ],
  };
  const db = { service: 'db', environment: {}, inspection } as unknown as LiveContainer;
  const mayHash = hashableIn({ kind: 'bind', source: '/shop', hostPath: '/shop', uses: [] }, [db]);
  expect(['db/base/1', 'login', 'vars', 'app.db-wal', 'db.txt'].filter(mayHash)).toEqual(['db.txt']);
});
