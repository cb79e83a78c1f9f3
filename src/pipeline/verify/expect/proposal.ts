// Proposes an expectation that a service can only meet with its data: for `init`, and for drills in which none does.
import { yamlLine } from '../../../support/yaml.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { databaseOf, isCountable, runsSql } from '../../../databases/recognise.ts';

interface Proposal {
  /** An entry of `expect`, mostly with placeholders, which no drill accepts. */
  readonly value: object;
  /** What is left to write. */
  readonly todo: string | undefined;
}

export function proposeQuestion(service: ServiceFacts): Proposal {
  const { name } = service;
  if (runsSql(service))
    return {
      value: { sql: 'select count(*) from TODO-table', in: name, 'at-least': 1 },
      todo: 'a table, and its minimum number of rows',
    };
  if (isCountable(service)) return proposeCount(service);
  const address = addressOfPages(service);
  if (address !== undefined)
    return {
      value: { http: `${address}/TODO-page`, contains: 'TODO-text' },
      todo: 'a page that shows some of the data, and a text on it',
    };
  return {
    value: { command: 'TODO-command', in: name, 'at-least': 1 },
    todo: `a command that counts the data in ${name} and prints the number`,
  };
}

/** @param least undefined if only the user knows it */
export const proposeCount = (service: ServiceFacts, least?: number): Proposal => ({
  value: { count: '*', in: service.name, 'at-least': least ?? 1 },
  todo:
    least === undefined
      ? `raise \`at-least\` to the minimum number of ${databaseOf(service)?.count?.unit ?? 'rows'} in production`
      : undefined,
});

/** Returns the service whose answer shows most: a database, then one with pages. */
export const mostTelling = (services: readonly ServiceFacts[]): ServiceFacts | undefined =>
  services.find(runsSql) ?? services.find((one) => addressOfPages(one) !== undefined) ?? services[0];

export type ProposedLine = {
  /** To copy under `expect`. */
  readonly line: string;
  /** Set if the line names it. */
  readonly service?: string;
};

/** Proposes an expectation for one of these services; undefined if there is none. */
export function proposeLine(services: readonly ServiceFacts[]): ProposedLine | undefined {
  const service = mostTelling(services);
  if (!service) return undefined;
  const { value } = proposeQuestion(service);
  return { line: yamlLine([value]), ...('in' in value && { service: service.name }) };
}

/** Of the container: ssh, mail, directories, databases, queues. */
const OTHER_PROTOCOLS: readonly number[] = [
  ...[21, 22, 25, 53, 110, 143, 389, 465, 587, 636, 993, 995],
  ...[1883, 3306, 5432, 5672, 6379, 8883, 9092, 27_017],
];

/** @param port of a container */
export const speaksOtherProtocol = (port: number): boolean => OTHER_PROTOCOLS.includes(port);

/** Container ports on which servers usually speak TLS. */
const WITH_TLS: readonly number[] = [443, 8443, 9443];

export const webSchemeOf = (port: number): string => (WITH_TLS.includes(port) ? 'https' : 'http');

const addressOfPages = (service: ServiceFacts): string | undefined =>
  service.database === undefined ? addressOf(service, { except: OTHER_PROTOCOLS }) : undefined;

const PROXY_PORT = /^traefik\.(?:http\.services\.[^.]+\.loadbalancer\.server\.)?port$/;

/** Returns the ports that a proxy connects to, as the labels of a service have them. */
export const portsOfProxy = (labels: ServiceFacts['labels']): string[] =>
  Object.entries(labels).flatMap(([label, port]) => (PROXY_PORT.test(label) ? port : []));

/**
 * Returns the address of the first port that is published, or of the one that a proxy connects to.
 * @param options.except ports of the container
 */
export function addressOf(
  { name, ports, labels }: Pick<ServiceFacts, 'name' | 'ports' | 'labels'>,
  { except = [] }: { readonly except?: readonly number[] } = {},
): string | undefined {
  const publishedPort = ports.find(
    ({ protocol, published, target }) =>
      protocol === 'tcp' && published !== undefined && !except.includes(target),
  );
  if (publishedPort) return `:${publishedPort.published}`;
  const [port] = portsOfProxy(labels);
  return port && `${name}:${port}`;
}

/** Returns the ports of its container that the service offers: those that it publishes, and those that a proxy connects to. */
export function portsOf({ ports, labels }: Pick<ServiceFacts, 'ports' | 'labels'>): number[] {
  const published = ports.flatMap(({ protocol, target }) => (protocol === 'tcp' ? target : []));
  return [...new Set([...published, ...portsOfProxy(labels).map(Number)])].filter((port) => port > 0);
}
