// Databases that a project uses and does not have: another project keeps its data, or a server outside of Docker.
import { DATABASES, type SqlKind, USUAL_SQL } from '../../databases/all.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';

export interface Elsewhere {
  /** As the service calls it: the name of a service of another project, or the address of a machine. */
  readonly host: string;
  readonly port: number | undefined;
  readonly database: SqlKind;
  readonly user: string;
  /** A network that both projects are in; undefined for the address of a machine. */
  readonly network: string | undefined;
}

const ADDRESS = /(?:DB|DATABASE|SQL|POSTGRES|PG|MARIA)\w*?_*(HOST|HOSTNAME|SERVER|ADDR|ADDRESS|UR[IL]|DSN)$/i;
const LOOPBACK = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0)$/;

/** @param stacks the projects of one drill */
export function findElsewhere(stacks: readonly StackFacts[]): Elsewhere[] {
  const all = stacks.flatMap(({ services }) => services);
  const known = new Set(
    all.flatMap(({ name, fullName, inProject }) => [name, fullName, ...(inProject?.hosts ?? [])]),
  );
  const found = stacks.flatMap(({ services, networks }) =>
    services.flatMap((service) => {
      if (service.database !== undefined || service.backsUp !== undefined) return [];
      const shared = networks.find(({ name, isExternal }) => isExternal && service.networks.includes(name));
      return addressesOf(service).flatMap(({ host, port, value }) => {
        const isMachine = LOOPBACK.test(host)
          ? service.inProject?.networkMode === 'host'
          : host.includes('.');
        const isService = shared !== undefined && /^[a-z][\w-]*$/i.test(host) && !LOOPBACK.test(host);
        if (known.has(host.replace(/^tasks\./, '')) || !(isMachine || isService)) return [];
        return {
          host,
          port,
          database: kindOf(service, value),
          user: service.name,
          network: isMachine ? undefined : shared?.fullName,
        };
      });
    }),
  );
  return [...new Map(found.map((one) => [one.host, one])).values()];
}

function addressesOf({ environment }: ServiceFacts) {
  return Object.entries(environment).flatMap(([name, value]) => {
    const [, last] = ADDRESS.exec(name) ?? [];
    const [, scheme, host, written] =
      /^(?:([\w+:]+):\/\/)?(?:[^@/]*@)?([\w.-]+)(?::(\d+))?(?:[/?]|$)/.exec(value) ?? [];
    if (last === undefined || host === undefined || /^(?:https?|file|sqlite.*)$/.test(scheme ?? ''))
      return [];
    const port = Number(written ?? environment[`${name.slice(0, -last.length)}PORT`]) || undefined;
    return { host, port, value };
  });
}

function kindOf({ environment }: ServiceFacts, address: string): SqlKind {
  const words = `${address} ${Object.keys(environment).join(' ')} ${environment.KC_DB ?? ''}`;
  return (DATABASES.find(({ sql }) => sql?.namedByClients?.test(words))?.kind ?? USUAL_SQL) as SqlKind;
}

export const describeElsewhere = ({ user, host }: Elsewhere): string =>
  `${user} keeps data in a database at ${host}. The lab can't reach that address, so ${user} may not start there`;
