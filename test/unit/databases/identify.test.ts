// Which server a dump gets, by the first lines that each tool writes.
import { expect, test } from 'vitest';
import { chooseImage, IN_PLACE_OF } from '../../../src/databases/alone.ts';
import { writerOf } from '../../../src/databases/writer.ts';

function serverFor(...lines: readonly string[]): string | undefined {
  const start = { kind: 'sql', text: Buffer.from(lines.join('\n')).toString('latin1') } as const;
  const database = writerOf(start);
  const { image, deploy } = database ? chooseImage(database.alone, start) : { image: undefined };
  return deploy ? `${image} for ${deploy.labels[IN_PLACE_OF]}` : image;
}

const TABLE = 'CREATE TABLE `tools` (`id` int NOT NULL);';
const phpMyAdmin = (...header: string[]) => ['-- phpMyAdmin SQL Dump', '-- version 5.2.1', ...header, TABLE];
const navicat = (version: string, table = TABLE) => [
  '/*',
  ' Navicat Premium',
  ` Source Server Version : ${version}`,
  '*/',
  table,
];

test.for<[string, string[]]>([
  [
    'mysql:8.0',
    phpMyAdmin(
      '-- Host: 10.0.1.7',
      '-- Erstellungszeit: 10.11.2026',
      '-- Server-Version: 8.0.31',
      '-- PHP-Version: 8.3.1',
    ),
  ],
  ['mariadb:10.4', phpMyAdmin('-- サーバのバージョン： 10.4.28-MariaDB')],
  ['mysql:8.4 for unknown', phpMyAdmin('-- Version de PHP : 7.3.21')],
  ['mysql:5.5 for mysql:5.1', phpMyAdmin('-- Server version: 5.1.73-log')],
  [
    'mariadb:10.1',
    ['-- Версия сервера:  10.1.18-MariaDB - binary distribution', '-- HeidiSQL Версия: 9.3.0.4984', TABLE],
  ],
  ['mariadb:10.6', ['-- Adminer 4.8.1 MySQL 5.5.5-10.6.17-MariaDB dump', TABLE]],
  ['mysql:8.4 for unknown', ['-- Adminer 4.6.2 MySQL dump', TABLE]],
  ['mysql:5.6', ['# Host: localhost (MySQL 5.6.28)', TABLE]],
  ['mysql:8.0', ['-- MariaDB dump 10.19  Distrib 10.5.12-MariaDB', '-- Server version\t8.0.26', TABLE]],
  [
    'mysql:26.7',
    ['-- MySQL dump 10.13  Distrib 26.7.0', '-- Host: 26.1.0.7', '-- Server version\t26.7.0', TABLE],
  ],
  ['mysql:26.10', ['-- MySQL dump 10.13  Distrib 26.10.0.1', '-- Server version\t26.10.0.1', TABLE]],
  ['mysql:9.7', phpMyAdmin('-- Erstellungszeit: 27.01.27', '-- Server-Version: 9.7.4.1')],
  ['mysql:26.7', navicat('260700 (26.7.0)')],
  ['mysql:8.0', navicat('80036 (8.0.36)')],
  ['mariadb:10.4', navicat('100411')],
  ['mariadb:11.8 for unknown', navicat('50505')],
  ['postgres:9.4', navicat('90405', 'DROP TABLE IF EXISTS "public"."tools";')],
  ['postgres:16', navicat('160002', 'DROP TABLE IF EXISTS "public"."tools";')],
  ['postgres:15', ['-- Adminer 4.8.1 PostgreSQL 15.3 (Debian) dump']],
  ['postgres:17 for unknown', ['-- PostgreSQL database dump', "SET client_encoding = 'UTF8';"]],
  ['postgres:19beta1', ['-- PostgreSQL database dump', '-- Dumped by pg_dump version 19beta1']],
  [
    'pgvector/pgvector:pg17 for unknown',
    ['SET statement_timeout = 0;', 'CREATE EXTENSION IF NOT EXISTS "vector";'],
  ],
  ['python:3.13-slim', ['BEGIN TRANSACTION;', TABLE]],
])('%s (%#)', ([server, lines]) => {
  expect(serverFor(...lines)).toBe(server);
});

test('takes neither a row nor a comment for a sign', () => {
  expect(serverFor('-- was AUTO_INCREMENT', 'COPY notes (text) FROM stdin;', TABLE)).toMatch(/^postgres:/);
  expect(serverFor('CREATE TABLE notes (text text);', "INSERT INTO notes VALUES ('jsonb');")).toBeUndefined();
});
