CREATE KEYSPACE IF NOT EXISTS backend
  WITH replication = {'class': 'NetworkTopologyStrategy', 'eu': 1, 'us': 1};

CREATE TABLE IF NOT EXISTS backend.messages_by_author (
  author bigint, channel bigint, id bigint,
  PRIMARY KEY (author, channel, id));

CREATE TABLE IF NOT EXISTS backend.reactions (
  message bigint, emoji text, taps counter,
  PRIMARY KEY (message, emoji));

CREATE TABLE IF NOT EXISTS backend.read_markers (
  user bigint, channel bigint, message bigint,
  PRIMARY KEY (user, channel));
