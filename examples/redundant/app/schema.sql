CREATE TABLE IF NOT EXISTS orders (number bigint NOT NULL);
