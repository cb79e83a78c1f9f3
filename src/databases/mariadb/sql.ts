// Names and texts in SQL for MariaDB and MySQL.

/** Returns the name in backticks. */
export const quoteName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/** A pattern for a name in backticks. It captures what `unquoteName` takes. */
export const QUOTED_NAME = '`((?:[^`]|``)*)`';

/** @param inner what stands between the backticks */
export const unquoteName = (inner: string): string => inner.replaceAll('``', '`');

/** Returns the text as a literal, for a session whose sql_mode has backslash escapes. */
export const quoteText = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;

/** Accounts that the image created for itself, as a list in SQL: its health check knows their passwords. */
export const OWN_ACCOUNTS =
  "'root', 'healthcheck', 'mariadb.sys', 'mysql.sys', 'mysql.session', 'mysql.infoschema'";

/** Databases of the server itself. */
export const SYSTEM_DATABASES: readonly string[] = [
  'mysql',
  'sys',
  'information_schema',
  'performance_schema',
];
