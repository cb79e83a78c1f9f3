// Replacements for official images if no registry answers: the same software, built from Debian packages.
import { mariadbImage, mysqlImage, postgresImage, valkeyImage } from '../image/recipes.ts';
import type { ImageFact, ImageRecipe } from '../lab.ts';
import { type ImageName, parseImageName } from './name.ts';

export interface StandIn {
  readonly recipe: ImageRecipe;
  /** For people, e.g. `PostgreSQL 17`. */
  readonly software: string;
  /** The major version of the official image that it equals, such as `17` or `11.8`; undefined if it is other software. */
  readonly version?: string;
  /** Dockerfile instructions that stacks expect of the official image. */
  readonly declares: readonly string[];
}

const redisImage: ImageRecipe = {
  ...valkeyImage,
  role: 'redis',
  debian: {
    ...valkeyImage.debian,
    after: [
      ...(valkeyImage.debian.after ?? []),
      'for name in server cli benchmark check-aof check-rdb; do ln -sf "valkey-$name" "$1/usr/bin/redis-$name"; done',
    ],
  },
};
const pythonImage: ImageRecipe = {
  role: 'python',
  registry: 'python:3.13-slim',
  debian: {
    packages: ['python3'],
    after: ['ln -s python3 "$1/usr/bin/python"'],
    changes: ['CMD ["python3"]'],
  },
};
const keyValue = { declares: ['VOLUME /data', 'EXPOSE 6379'] };

/** By official repository; also matches mirrors of Docker Hub. */
const STAND_INS: Readonly<Record<string, StandIn>> = {
  postgres: {
    recipe: postgresImage,
    software: 'PostgreSQL 17',
    version: '17',
    declares: ['VOLUME /var/lib/postgresql/data', 'EXPOSE 5432'],
  },
  mariadb: { recipe: mariadbImage, software: 'MariaDB 11.8', version: '11.8', declares: ['EXPOSE 3306'] },
  mysql: { recipe: mysqlImage, software: 'MySQL 9', version: '9', declares: ['EXPOSE 3306'] },
  python: { recipe: pythonImage, software: 'Python 3', version: '3', declares: [] },
  redis: { recipe: redisImage, software: 'Valkey 8', ...keyValue },
  'valkey/valkey': { recipe: valkeyImage, software: 'Valkey 8', version: '8', ...keyValue },
};

export const standInFor = ({ repository }: ImageName): StandIn | undefined =>
  STAND_INS[repository.replace(/^(?:.+\/)?library\//, '')];

/** Compares as far as both have numbers, so `11` and `11.8.3-noble` equal 11.8. A tag such as `latest` may be any version. */
export function isSameMajor({ version }: StandIn, { tag }: ImageName): boolean {
  const [own, named] = [version?.split('.'), /^\d+(?:\.\d+)*/.exec(tag)?.[0].split('.')];
  return own !== undefined && named !== undefined && own.every((one, at) => one === (named[at] ?? one));
}

/** Whether the lab has a substitute in place of this image. @param written name in the compose file */
export const isSubstituted = (written: string, images: readonly ImageFact[]): boolean =>
  images.some(({ origin, reference }) => origin === 'debian' && reference === parseImageName(written).local);
