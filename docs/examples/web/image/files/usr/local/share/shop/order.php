<?php
// SPDX-License-Identifier: Apache-2.0
// Takes an order, and answers with its number once the database has it on disk.
// A customer who got no answer sends the same reference again, and gets the same order.

function answer(int $status, string $text): never
{
    http_response_code($status);
    header('Content-Type: text/plain');
    exit("$text\n");
}

function field(string $name): string
{
    $value = $_POST[$name] ?? null;
    if (!is_string($value) || !preg_match('/\A[^\p{C}]{1,100}\z/u', $value))
        answer(400, "$name needs 1 to 100 characters");
    return $value;
}

[$reference, $item] = [field('reference'), field('item')];

// A crashed database closes no connection. Without these limits a request would wait for minutes.
$limits = 'connect_timeout=5;tcp_user_timeout=5000;keepalives_idle=3;keepalives_interval=1';
try {
    $db = new PDO("pgsql:host=db1;dbname=shop;$limits", 'shop', trim(file_get_contents('/etc/shop.password')),
                  [PDO::ATTR_PERSISTENT => true, PDO::PGSQL_ATTR_DISABLE_PREPARES => true]);
    $order = $db->prepare('INSERT INTO orders (reference, item) VALUES (?, ?)
                           ON CONFLICT (reference) DO UPDATE SET item = orders.item RETURNING number, item');
    $order->execute([$reference, $item]);
    [$number, $ordered] = $order->fetch();
} catch (PDOException $error) {
    error_log($error->getMessage());
    answer(503, 'please send the order again');
}
if ($ordered !== $item)
    answer(409, 'another order has this reference');
answer(200, "order $number");
