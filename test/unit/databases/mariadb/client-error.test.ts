// No row of a dump is in an error: the client prints the statement that failed, and its messages quote values.
import { expect, test } from 'vitest';
import { reasonIn, Refusals } from '../../../../src/databases/mariadb/client-error.ts';

const STATEMENT = "--------------\nINSERT INTO people VALUES ('private')\n--------------\n\n";

test.for([
  [
    "ERROR 1062 (23000) at line 7: Duplicate entry 'private' for key 'private' for key 'mail'",
    "ERROR 1062 (23000) at line 7: Duplicate entry for key 'mail'",
  ],
  [
    "ERROR 1064 (42000) at line 7: You have an error in your SQL syntax; check the manual that corresponds to your server version for the right syntax to use near 'private\nprivate' at line 1",
    'ERROR 1064 (42000) at line 7: You have an error in your SQL syntax',
  ],
  [
    "ERROR 1366 (22007) at line 7: Incorrect integer value: 'private' for column `a`.`b`.`c` at row 1",
    'ERROR 1366 (22007) at line 7: Incorrect integer value: for column `a`.`b`.`c` at row 1',
  ],
  [
    `ERROR 3140 (22032) at line 7: Invalid JSON text: "Invalid value." at position 0 in value for column 'a.b'.`,
    `ERROR 3140 (22032) at line 7: Invalid JSON text: at position 0 in value for column 'a.b'.`,
  ],
  [
    "ERROR at line 7: ASCII '\\0' appeared in the statement, but this is not allowed. Query: 'INSERT INTO people VALUES (\"private\n'.",
    "ERROR at line 7: ASCII '\\0' appeared in the statement, but this is not allowed.",
  ],
  [
    "ERROR 1292 (22007) at line 7: Truncated incorrect DOUBLE value: 'private\n'",
    'ERROR 1292 (22007) at line 7: Truncated incorrect DOUBLE value:',
  ],
  [
    'ERROR 1644 (45000) at line 7: the order of private is wrong',
    'ERROR 1644 (45000) at line 7: a trigger or stored routine raised an error',
  ],
  [
    "ERROR 1273 (HY000) at line 7: Unknown collation: 'utf8mb4_0900_ai_ci'",
    "ERROR 1273 (HY000) at line 7: Unknown collation: 'utf8mb4_0900_ai_ci'",
  ],
] as const)('shows of %s only what names things', ([printed, reason]) => {
  expect(reasonIn(`${STATEMENT}${printed}\n`)).toBe(reason);
});

test('keeps what a client reports about itself', () => {
  expect(reasonIn("mysql: unknown option '--nonsense'\n")).toBe("mysql: unknown option '--nonsense'");
  expect(reasonIn(STATEMENT)).toBeUndefined();
});

test('lists each reason once, whatever a client prints between them', () => {
  const refusals = new Refusals();
  const missing = (line: number): string => `ERROR 1146 (42S02) at line ${line}: Table 'a.b' doesn't exist`;
  const printed = [
    'mysql: [Warning] something',
    `${STATEMENT}ERROR 1062 (23000) at line 2: Duplicate entry 'private\nprivate' for key 'mail'`,
    `${STATEMENT}${missing(3)}`,
    missing(4),
    STATEMENT,
  ];
  for (const line of printed.join('\n').split('\n')) refusals.take(line);
  expect(refusals.list()).toEqual([
    "ERROR 1062 (23000) at line 2: Duplicate entry for key 'mail'",
    missing(3),
  ]);
});
