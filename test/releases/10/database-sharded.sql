SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA shard0;
CREATE SCHEMA shard1;
CREATE EXTENSION IF NOT EXISTS postgres_fdw WITH SCHEMA public;
COMMENT ON EXTENSION postgres_fdw IS 'foreign-data wrapper for remote PostgreSQL servers';
CREATE SERVER shard0 FOREIGN DATA WRAPPER postgres_fdw OPTIONS (
    batch_size '100',
    dbname '<dbname>',
    host '127.0.0.1',
    port '<port>'
);
CREATE USER MAPPING FOR public SERVER shard0 OPTIONS (
    "user" 'test'
);
CREATE SERVER shard1 FOREIGN DATA WRAPPER postgres_fdw OPTIONS (
    batch_size '100',
    dbname '<dbname>',
    host '127.0.0.1',
    port '<port>'
);
CREATE USER MAPPING FOR public SERVER shard1 OPTIONS (
    "user" 'test'
);
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.block (
    start bytea NOT NULL,
    keys bigint NOT NULL
);
CREATE TABLE public.event_log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
)
PARTITION BY HASH (last);
CREATE FOREIGN TABLE public.event_log_0 (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
)
SERVER shard0
OPTIONS (
    schema_name 'shard0',
    table_name 'event_log'
);
CREATE FOREIGN TABLE public.event_log_1 (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
)
SERVER shard1
OPTIONS (
    schema_name 'shard1',
    table_name 'event_log'
);
CREATE TABLE public.head (
    one integer NOT NULL,
    turn bigint NOT NULL,
    revision bigint NOT NULL,
    compacted bigint NOT NULL,
    settings bigint NOT NULL,
    cluster bigint NOT NULL,
    secret bytea NOT NULL,
    format integer NOT NULL,
    counted bigint DEFAULT 0 NOT NULL,
    written_keys bytea[],
    written_rows bigint DEFAULT 0 NOT NULL
);
CREATE TABLE public.lease (
    id bigint NOT NULL,
    ttl bigint NOT NULL,
    expires timestamp with time zone NOT NULL,
    ending boolean NOT NULL
);
CREATE TABLE public.live (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
PARTITION BY HASH (key);
CREATE FOREIGN TABLE public.live_0 (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard0
OPTIONS (
    schema_name 'shard0',
    table_name 'live'
);
CREATE FOREIGN TABLE public.live_1 (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard1
OPTIONS (
    schema_name 'shard1',
    table_name 'live'
);
CREATE TABLE public.log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL
);
CREATE TABLE public.node (
    id bigint NOT NULL,
    name text NOT NULL,
    client_urls text NOT NULL,
    seen timestamp with time zone NOT NULL
);
CREATE TABLE public.past (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
PARTITION BY HASH (key);
CREATE FOREIGN TABLE public.past_0 (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard0
OPTIONS (
    schema_name 'shard0',
    table_name 'past'
);
CREATE FOREIGN TABLE public.past_1 (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard1
OPTIONS (
    schema_name 'shard1',
    table_name 'past'
);
CREATE TABLE public.setting (
    kind text NOT NULL,
    key bytea NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE public.sweep (
    one integer NOT NULL,
    node bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    since timestamp with time zone NOT NULL,
    cleaned bigint NOT NULL
);
CREATE TABLE shard0.event_log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
);
CREATE TABLE shard0.live (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE shard0.past (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE shard1.event_log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
);
CREATE TABLE shard1.live (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE shard1.past (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
ALTER TABLE ONLY public.event_log ATTACH PARTITION public.event_log_0 FOR VALUES WITH (modulus 2, remainder 0);
ALTER TABLE ONLY public.event_log ATTACH PARTITION public.event_log_1 FOR VALUES WITH (modulus 2, remainder 1);
ALTER TABLE ONLY public.live ATTACH PARTITION public.live_0 FOR VALUES WITH (modulus 2, remainder 0);
ALTER TABLE ONLY public.live ATTACH PARTITION public.live_1 FOR VALUES WITH (modulus 2, remainder 1);
ALTER TABLE ONLY public.past ATTACH PARTITION public.past_0 FOR VALUES WITH (modulus 2, remainder 0);
ALTER TABLE ONLY public.past ATTACH PARTITION public.past_1 FOR VALUES WITH (modulus 2, remainder 1);
INSERT INTO public.block VALUES ('\x', 7);
INSERT INTO public.head VALUES (1, 25, 16, 9, 25, -7469937989308778655, '\x3ce9ee985b1b625ba0881dd2b491b02a93a264739d0b8009df7af853061b4ebd', 3, 0, '{}', 0);
INSERT INTO public.lease VALUES (1791212805393610704, 900000000, '2055-07-12 19:47:41.077021+00', false);
INSERT INTO public.lease VALUES (8229049843584164781, 900000000, '2055-07-12 19:47:41.106218+00', false);
INSERT INTO public.log VALUES (2, 1, 2, '98a1b837-eb0e-4846-8d8a-cb8afb41f873');
INSERT INTO public.log VALUES (3, 2, 3, 'deeb17f7-cdb6-483d-b56a-0df8bd391d99');
INSERT INTO public.log VALUES (4, 3, 4, 'd34fa156-9f16-449f-998f-df7ee32723af');
INSERT INTO public.log VALUES (5, 4, 5, '8fd6247a-d194-4665-8e1e-b93549eb54ca');
INSERT INTO public.log VALUES (6, 5, 6, '9bf9abf5-a3bd-4228-89cd-6e78a6c49de0');
INSERT INTO public.log VALUES (7, 6, 7, '04bd01fd-ec27-41a9-a5dd-db16f3eb7a25');
INSERT INTO public.log VALUES (8, 7, 8, 'c500d221-6f43-419e-93e2-2e0f7574e1f3');
INSERT INTO public.log VALUES (9, 8, 9, 'db5b7f1b-e40b-4c0a-9356-f5e8d3816a9b');
INSERT INTO public.log VALUES (9, 9, 10, '8b52ed28-e69a-4266-8f98-f578f1190dd2');
INSERT INTO public.log VALUES (9, 10, 10, 'ef695e95-450a-416d-bfd4-b1d62d040e30');
INSERT INTO public.log VALUES (9, 11, 10, '6c006e6c-b3cc-47d2-8ef2-6b43d65a9468');
INSERT INTO public.log VALUES (10, 12, 10, '2ea199ff-6c81-44ef-ab04-f1612d645ab8');
INSERT INTO public.log VALUES (11, 13, 11, '5e2979f7-1ba9-4db3-bab5-8da0c97b944f');
INSERT INTO public.log VALUES (12, 14, 12, '0fd93b76-db24-4477-9062-2248d8988f74');
INSERT INTO public.log VALUES (13, 15, 13, '069a06b1-1b03-4e18-9852-e75f7e87a9b8');
INSERT INTO public.log VALUES (14, 16, 14, 'f014f28e-4370-4cd8-a5db-1ec5e661e109');
INSERT INTO public.log VALUES (15, 17, 15, 'aced8fc1-5ac1-4939-834d-293e320d2956');
INSERT INTO public.log VALUES (16, 18, 16, '620711b0-369d-408c-9602-69cab3ed51dd');
INSERT INTO public.log VALUES (16, 19, 17, 'f37cce68-9aa6-4a4b-a51a-92678f831984');
INSERT INTO public.log VALUES (16, 20, 17, '395f6e2e-518a-4412-82aa-098404f618d4');
INSERT INTO public.log VALUES (16, 21, 17, 'fd014808-bf3a-45ee-abe7-8505d2ff28a5');
INSERT INTO public.log VALUES (16, 22, 17, 'f7e174f6-1251-49b7-8293-c2e45d002f96');
INSERT INTO public.log VALUES (16, 23, 17, 'b35e227d-b86e-4686-bd9a-2fadaf03fdfe');
INSERT INTO public.log VALUES (16, 24, 17, 'c8797128-11b9-4e5f-8c4e-77c157ee30c1');
INSERT INTO public.log VALUES (16, 25, 17, '093b2fa5-79b6-4b6c-9158-ac5658ca40e3');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726f6f74', '\x0a04726f6f74123c243261243034242e373454585a336e436e585837566c49645446584c65742e4a4d677873426c7032614c6d5739394759704e4979576347646f676b711a04726f6f742200');
INSERT INTO public.setting VALUES ('meta', '\x726f6c652f6f7264657273', '\x0a066f7264657273121412082f6f72646572732f1a082f6f726465727330');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726561646572', '\x0a06726561646572123c2432612430342475686a6a4e3176685548345a634c4254727456785a65464d35416e74726c33506d425566446748576c65497a2e61454137526468471a066f72646572732200');
INSERT INTO public.setting VALUES ('meta', '\x616363657373', '\x010000000000000007');
INSERT INTO public.sweep VALUES (1, 1200201679875571174, '2027-01-04 03:47:41.942441+00', '2027-01-04 03:47:39.81581+00', 9);
INSERT INTO shard0.event_log VALUES (2, 1, 2, '98a1b837-eb0e-4846-8d8a-cb8afb41f873', '\x0000000000000002000000000000004101000000000000000000000000000000092f6f72646572732f31000000000000000200000000000000020000000000000000000000010000000000000000746561', '{"\\x2f6f72646572732f31"}', '{2}');
INSERT INTO shard0.event_log VALUES (12, 14, 12, '0fd93b76-db24-4477-9062-2248d8988f74', '\x000000000000000c000000000000004701000000000000000300000000000000092f6f72646572732f310000000000000002000000000000000c0000000000000000000000030000000000000000677265656e2d746561', '{}', '{}');
INSERT INTO shard0.event_log VALUES (13, 15, 13, '069a06b1-1b03-4e18-9852-e75f7e87a9b8', '\x000000000000000d000000000000001a02000000000000000400000000000000092f6f72646572732f32', '{"\\x2f6f72646572732f32"}', '{-13}');
INSERT INTO shard0.event_log VALUES (14, 16, 14, 'f014f28e-4370-4cd8-a5db-1ec5e661e109', '\x000000000000000e000000000000004801000000000000000000000000000000092f6f72646572732f32000000000000000e000000000000000e00000000000000000000000100000000000000006261636b2d616761696e', '{"\\x2f6f72646572732f32"}', '{14}');
INSERT INTO shard0.event_log VALUES (16, 18, 16, '620711b0-369d-408c-9602-69cab3ed51dd', '\x0000000000000010000000000000001a02000000000000000f00000001000000092f6f72646572732f34', '{"\\x2f6f72646572732f34"}', '{-16}');
INSERT INTO shard0.live VALUES ('\x2f62696e617279', 8, 8, 1, 0, 0, '\x005c7827ff01');
INSERT INTO shard0.past VALUES ('\x2f636f6d7061637465642f68657265', 9, 15, 9, 1, 0, 0, '\x78');
INSERT INTO shard1.event_log VALUES (3, 2, 3, 'deeb17f7-cdb6-483d-b56a-0df8bd391d99', '\x0000000000000003000000000000004601000000000000000200000000000000092f6f72646572732f310000000000000002000000000000000300000000000000000000000200000000000000006d6f72652d746561', '{}', '{}');
INSERT INTO shard1.event_log VALUES (4, 3, 4, 'd34fa156-9f16-449f-998f-df7ee32723af', '\x0000000000000004000000000000004401000000000000000000000000000000092f6f72646572732f32000000000000000400000000000000040000000000000000000000010000000000000000636f66666565', '{"\\x2f6f72646572732f32"}', '{4}');
INSERT INTO shard1.event_log VALUES (5, 4, 5, '8fd6247a-d194-4665-8e1e-b93549eb54ca', '\x00000000000000050000000000000041010000000000000000000000000000000b2f676f6e652f6561726c7900000000000000050000000000000005000000000000000000000001000000000000000078', '{"\\x2f676f6e652f6561726c79"}', '{5}');
INSERT INTO shard1.event_log VALUES (6, 5, 6, '9bf9abf5-a3bd-4228-89cd-6e78a6c49de0', '\x0000000000000006000000000000001c020000000000000005000000000000000b2f676f6e652f6561726c79', '{"\\x2f676f6e652f6561726c79"}', '{-6}');
INSERT INTO shard1.event_log VALUES (7, 6, 7, '04bd01fd-ec27-41a9-a5dd-db16f3eb7a25', '\x00000000000000070000000000000042010000000000000000000000000000000a2f6d656ec3bc2fe88cb6000000000000000700000000000000070000000000000000000000010000000000000000e29895', '{"\\x2f6d656ec3bc2fe88cb6"}', '{7}');
INSERT INTO shard1.event_log VALUES (8, 7, 8, 'c500d221-6f43-419e-93e2-2e0f7574e1f3', '\x0000000000000008000000000000004201000000000000000000000000000000072f62696e617279000000000000000800000000000000080000000000000000000000010000000000000000005c7827ff01', '{"\\x2f62696e617279"}', '{8}');
INSERT INTO shard1.event_log VALUES (9, 8, 9, 'db5b7f1b-e40b-4c0a-9356-f5e8d3816a9b', '\x00000000000000090000000000000045010000000000000000000000000000000f2f636f6d7061637465642f6865726500000000000000090000000000000009000000000000000000000001000000000000000078', '{"\\x2f636f6d7061637465642f68657265"}', '{9}');
INSERT INTO shard1.event_log VALUES (10, 12, 10, '2ea199ff-6c81-44ef-ab04-f1612d645ab8', '\x000000000000000a0000000000000046010000000000000000000000000000000b2f73657373696f6e732f61000000000000000a000000000000000a00000000000000000000000118dbaa8e669df7d06c6561736564', '{"\\x2f73657373696f6e732f61"}', '{10}');
INSERT INTO shard1.event_log VALUES (11, 13, 11, '5e2979f7-1ba9-4db3-bab5-8da0c97b944f', '\x000000000000000b0000000000000046010000000000000000000000000000000b2f73657373696f6e732f62000000000000000b000000000000000b00000000000000000000000118dbaa8e669df7d06c6561736564', '{"\\x2f73657373696f6e732f62"}', '{11}');
INSERT INTO shard1.event_log VALUES (15, 17, 15, 'aced8fc1-5ac1-4939-834d-293e320d2956', '\x000000000000000f000000000000004601000000000000000000000000000000092f6f72646572732f33000000000000000f000000000000000f0000000000000000000000010000000000000000746f676574686572000000000000000f000000010000004601000000000000000000000000000000092f6f72646572732f34000000000000000f000000000000000f0000000100000000000000010000000000000000746f676574686572000000000000000f0000000200000020020000000000000009000000000000000f2f636f6d7061637465642f68657265', '{"\\x2f6f72646572732f33","\\x2f6f72646572732f34","\\x2f636f6d7061637465642f68657265"}', '{15,15,-15}');
INSERT INTO shard1.live VALUES ('\x2f6d656ec3bc2fe88cb6', 7, 7, 1, 0, 0, '\xe29895');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f61', 10, 10, 1, 1791212805393610704, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f62', 11, 11, 1, 1791212805393610704, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f6f72646572732f31', 2, 12, 3, 0, 0, '\x677265656e2d746561');
INSERT INTO shard1.live VALUES ('\x2f6f72646572732f32', 14, 14, 1, 0, 0, '\x6261636b2d616761696e');
INSERT INTO shard1.live VALUES ('\x2f6f72646572732f33', 15, 15, 1, 0, 0, '\x746f676574686572');
INSERT INTO shard1.past VALUES ('\x2f6f72646572732f31', 3, 12, 2, 2, 0, 0, '\x6d6f72652d746561');
INSERT INTO shard1.past VALUES ('\x2f6f72646572732f32', 4, 13, 4, 1, 0, 0, '\x636f66666565');
INSERT INTO shard1.past VALUES ('\x2f6f72646572732f34', 15, 16, 15, 1, 0, 1, '\x746f676574686572');
ALTER TABLE ONLY public.block
    ADD CONSTRAINT block_pkey PRIMARY KEY (start);
ALTER TABLE ONLY public.head
    ADD CONSTRAINT head_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.lease
    ADD CONSTRAINT lease_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.log
    ADD CONSTRAINT log_pkey PRIMARY KEY (last, turn);
ALTER TABLE ONLY public.node
    ADD CONSTRAINT node_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.setting
    ADD CONSTRAINT setting_pkey PRIMARY KEY (kind, key);
ALTER TABLE ONLY public.sweep
    ADD CONSTRAINT sweep_pkey PRIMARY KEY (one);
ALTER TABLE ONLY shard0.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY (last, turn);
ALTER TABLE ONLY shard0.live
    ADD CONSTRAINT live_pkey PRIMARY KEY (key);
ALTER TABLE ONLY shard0.past
    ADD CONSTRAINT past_pkey PRIMARY KEY (key, modified);
ALTER TABLE ONLY shard1.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY (last, turn);
ALTER TABLE ONLY shard1.live
    ADD CONSTRAINT live_pkey PRIMARY KEY (key);
ALTER TABLE ONLY shard1.past
    ADD CONSTRAINT past_pkey PRIMARY KEY (key, modified);
CREATE INDEX live_lease ON ONLY public.live USING btree (lease) WHERE (lease <> 0);
CREATE INDEX past_until ON ONLY public.past USING btree (until);
CREATE INDEX live_lease_idx ON shard0.live USING btree (lease) WHERE (lease <> 0);
CREATE INDEX live_lease_idx ON shard1.live USING btree (lease) WHERE (lease <> 0);
