/**
 * A ticket shop. {@link com.example.shop.Checkout} is a purchase, for which {@link com.example.shop.ShopController} waits. Consumers return the
 * money for a concert that is called off, and keep a table for reports.
 */
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
