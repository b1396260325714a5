// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.collect;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A persistent map, ordered by key. Optionally each key has a numeric rank, and the map is ordered by rank first.
 *
 * <p>{@link #put} and {@link #remove} return a new map that shares all nodes with the old one except for one path. Both
 * take O(log n). The iteration order depends on nothing but the keys. Therefore nodes with equal states read, hash and
 * write them in the same order, which a hash map does not guarantee. An iteration can start at any key.
 *
 * <p>The entry that was put last is stored beside the tree, and enters it when another key is put or when somebody
 * iterates. Commands that follow one another often change the same session and lease, and thus copy a path of
 * the tree once and not each time.
 *
 * <p>The rank is stored in the tree nodes, while keys are separate objects. If most ranks differ, a search reads one
 * object per level of the tree instead of three or more.
 *
 * <p>The map is a weight-balanced tree with the parameters (3, 2). Hirai and Yamamoto, "Balancing weight-balanced
 * trees", Journal of Functional Programming 21 (2011), prove that each subtree then has at most three times the size of
 * its sibling.
 *
 * <p>Immutable, thus thread-safe.
 */
public final class OrderedMap<K extends Comparable<K>, V> {
    private static final int DELTA = 3;
    private static final int RATIO = 2;
    private static final OrderedMap<?, ?> EMPTY = new OrderedMap<>(key -> 0, null);

    private final ToLongFunction<K> rank;
    /** The tree of all entries, except that the entry of {@link #lastKey} may be missing or have an older value. */
    private final @Nullable Node<K, V> tree;

    /** The key that was put last; null if {@link #tree} contains all entries. */
    private final @Nullable K lastKey;

    private final @Nullable V lastValue;
    /** The tree of all entries, built lazily. A race is harmless, because all threads build it with the same entries. */
    private @Nullable Node<K, V> completeTree;

    /** The number of entries, computed lazily; 0 until then. A race is harmless, because all threads compute the same value. */
    private int size;

    private OrderedMap(ToLongFunction<K> rank, @Nullable Node<K, V> completeTree) {
        this.rank = rank;
        this.tree = completeTree;
        this.lastKey = null;
        this.lastValue = null;
        this.completeTree = completeTree;
    }

    private OrderedMap(ToLongFunction<K> rank, @Nullable Node<K, V> tree, K lastKey, V lastValue) {
        this.rank = rank;
        this.tree = tree;
        this.lastKey = lastKey;
        this.lastValue = lastValue;
    }

    /** Returns the root of the complete tree. */
    private @Nullable Node<K, V> root() {
        Node<K, V> root = completeTree;
        if (root == null && lastKey != null && lastValue != null) {
            root = put(tree, rank.applyAsLong(lastKey), lastKey, lastValue);
            completeTree = root;
        }
        return root;
    }

    /** Returns the empty map, ordered by key. */
    @SuppressWarnings("unchecked") // Justification: an empty map contains no object of a wrong type.
    public static <K extends Comparable<K>, V> OrderedMap<K, V> empty() {
        return (OrderedMap<K, V>) EMPTY;
    }

    /** Returns an empty map that is ordered by rank, then by key. The rank of a key must never change. */
    public static <K extends Comparable<K>, V> OrderedMap<K, V> rankedBy(ToLongFunction<K> rank) {
        return new OrderedMap<>(rank, null);
    }

    /**
     * Builds a map from values that are strictly ascending in the order of this map. This takes O(n) instead of O(n log
     * n). The entries of this map are not included.
     *
     * @throws IllegalStateException if the values are not strictly ascending
     */
    public OrderedMap<K, V> ofSorted(List<V> values, Function<V, K> key) {
        List<K> keys = new ArrayList<>(values.size());
        for (V value : values) {
            K next = key.apply(value);
            if (!keys.isEmpty() && compare(keys.get(keys.size() - 1), next) >= 0) {
                throw new IllegalStateException(next + " after " + keys.get(keys.size() - 1));
            }
            keys.add(next);
        }
        return new OrderedMap<>(rank, buildBalanced(keys, values, 0, values.size()));
    }

    /** Compares two keys in the order of this map. */
    public int compare(K one, K other) {
        int order = Long.compare(rank.applyAsLong(one), rank.applyAsLong(other));
        return order != 0 ? order : one.compareTo(other);
    }

    public int size() {
        int known = size;
        if (known == 0) {
            known = size(tree) + (lastKey != null && search(lastKey) == null ? 1 : 0);
            size = known;
        }
        return known;
    }

    public boolean isEmpty() {
        return tree == null && lastKey == null;
    }

    public @Nullable V get(K key) {
        return key.equals(lastKey) ? lastValue : search(key);
    }

    /** Returns the value in the tree, without regard to the entry that was put last. */
    private @Nullable V search(K key) {
        long keyRank = rank.applyAsLong(key);
        Node<K, V> node = tree;
        while (node != null) {
            int order = node.order(keyRank, key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    public boolean contains(K key) {
        return get(key) != null;
    }

    /** Returns the value of the lowest key, null if the map is empty. */
    public @Nullable V first() {
        Node<K, V> node = root();
        if (node == null) {
            return null;
        }
        while (node.left != null) {
            node = node.left;
        }
        return node.value;
    }

    /** Returns a map with this entry. It replaces the key and the value of an equal key. */
    public OrderedMap<K, V> put(K key, V value) {
        Node<K, V> others = key.equals(lastKey) ? tree : root();
        return new OrderedMap<>(rank, others, key, value);
    }

    /**
     * Like {@link #put}, but changes the tree at once. After {@code put}, the map may refer to the former value until another key is put,
     * which matters if that value is large.
     */
    public OrderedMap<K, V> replace(K key, V value) {
        Node<K, V> others = key.equals(lastKey) ? tree : root();
        return new OrderedMap<>(rank, put(others, rank.applyAsLong(key), key, value));
    }

    /** Returns a map without the key, or this map if it does not contain the key. */
    @SuppressWarnings("ReferenceEquality") // Justification: the order is a shared constant.
    public OrderedMap<K, V> remove(K key) {
        if (!contains(key)) {
            return this;
        }
        Node<K, V> rest = remove(root(), rank.applyAsLong(key), key);
        return rest == null && rank == EMPTY.rank ? empty() : new OrderedMap<>(rank, rest);
    }

    public Iterable<V> values() {
        return () -> new KeyOrderIterator<>(root(), node -> node.value);
    }

    public Iterable<K> keys() {
        return () -> new KeyOrderIterator<>(root(), node -> node.key);
    }

    /** The values of all keys above the bound, in the order of their keys. */
    public Iterable<V> valuesAbove(K bound) {
        return () -> new KeyOrderIterator<>(root(), rank.applyAsLong(bound), bound, false, node -> node.value);
    }

    /** The values of all keys equal to or above the bound, in the order of their keys. */
    public Iterable<V> valuesFrom(K bound) {
        return () -> new KeyOrderIterator<>(root(), rank.applyAsLong(bound), bound, true, node -> node.value);
    }

    /** The height of the tree, for tests. */
    int depth() {
        return depth(root());
    }

    private static int depth(@Nullable Node<?, ?> node) {
        return node == null ? 0 : 1 + Math.max(depth(node.left), depth(node.right));
    }

    private static int size(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    /** Builds a tree whose root is the middle entry, so that the sizes of its subtrees differ by at most one. */
    private @Nullable Node<K, V> buildBalanced(List<K> keys, List<V> values, int from, int to) {
        if (from == to) {
            return null;
        }
        int middle = (from + to) >>> 1;
        return new Node<>(
                rank.applyAsLong(keys.get(middle)),
                keys.get(middle),
                values.get(middle),
                buildBalanced(keys, values, from, middle),
                buildBalanced(keys, values, middle + 1, to));
    }

    private static <K extends Comparable<K>, V> Node<K, V> put(@Nullable Node<K, V> node, long rank, K key, V value) {
        if (node == null) {
            return new Node<>(rank, key, value, null, null);
        }
        int order = node.order(rank, key);
        if (order == 0) {
            return new Node<>(rank, key, value, node.left, node.right);
        }
        return order < 0
                ? balance(node, put(node.left, rank, key, value), node.right)
                : balance(node, node.left, put(node.right, rank, key, value));
    }

    private static <K extends Comparable<K>, V> @Nullable Node<K, V> remove(
            @Nullable Node<K, V> node, long rank, K key) {
        if (node == null) {
            return null;
        }
        int order = node.order(rank, key);
        if (order < 0) {
            return balance(node, remove(node.left, rank, key), node.right);
        }
        return order > 0 ? balance(node, node.left, remove(node.right, rank, key)) : join(node.left, node.right);
    }

    private static <K extends Comparable<K>, V> @Nullable Node<K, V> join(
            @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (left == null) {
            return right;
        }
        if (right == null) {
            return left;
        }
        Node<K, V> lowest = right;
        while (lowest.left != null) {
            lowest = lowest.left;
        }
        return balance(lowest, left, removeLowest(right));
    }

    private static <K extends Comparable<K>, V> @Nullable Node<K, V> removeLowest(Node<K, V> node) {
        return node.left == null ? node.right : balance(node, removeLowest(node.left), node.right);
    }

    /**
     * Joins two trees with the entry of {@code middle} between them. At most one of the trees has changed, by one
     * entry.
     */
    private static <K extends Comparable<K>, V> Node<K, V> balance(
            Node<K, V> middle, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        int leftSize = size(left);
        int rightSize = size(right);
        if (leftSize + rightSize > 1) {
            if (right != null && rightSize > DELTA * leftSize) {
                return rotateLeft(middle, left, right);
            }
            if (left != null && leftSize > DELTA * rightSize) {
                return rotateRight(middle, left, right);
            }
        }
        return node(middle, left, right);
    }

    private static <K extends Comparable<K>, V> Node<K, V> rotateLeft(
            Node<K, V> middle, @Nullable Node<K, V> left, Node<K, V> right) {
        Node<K, V> inner = right.left;
        if (inner == null || inner.size < RATIO * size(right.right)) {
            return node(right, node(middle, left, inner), right.right);
        }
        return node(inner, node(middle, left, inner.left), node(right, inner.right, right.right));
    }

    private static <K extends Comparable<K>, V> Node<K, V> rotateRight(
            Node<K, V> middle, Node<K, V> left, @Nullable Node<K, V> right) {
        Node<K, V> inner = left.right;
        if (inner == null || inner.size < RATIO * size(left.left)) {
            return node(left, left.left, node(middle, inner, right));
        }
        return node(inner, node(left, left.left, inner.left), node(middle, inner.right, right));
    }

    private static <K extends Comparable<K>, V> Node<K, V> node(
            Node<K, V> entry, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        return new Node<>(entry.rank, entry.key, entry.value, left, right);
    }

    private static final class Node<K extends Comparable<K>, V> {
        final long rank;
        final K key;
        final V value;
        final @Nullable Node<K, V> left;
        final @Nullable Node<K, V> right;
        final int size;

        Node(long rank, K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.rank = rank;
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.size = 1 + OrderedMap.size(left) + OrderedMap.size(right);
        }

        /** Compares the given key with the key of this node. */
        int order(long otherRank, K other) {
            return otherRank != rank ? Long.compare(otherRank, rank) : other.compareTo(key);
        }
    }

    /** Iterates in key order. The stack contains the nodes whose left subtrees are finished. */
    private static final class KeyOrderIterator<K extends Comparable<K>, V, T> implements Iterator<T> {
        private final ArrayDeque<Node<K, V>> path = new ArrayDeque<>();
        private final Function<Node<K, V>, T> view;

        KeyOrderIterator(@Nullable Node<K, V> root, Function<Node<K, V>, T> view) {
            this.view = view;
            descend(root);
        }

        KeyOrderIterator(
                @Nullable Node<K, V> root, long rank, K bound, boolean inclusive, Function<Node<K, V>, T> view) {
            this.view = view;
            Node<K, V> node = root;
            while (node != null) {
                int order = node.order(rank, bound);
                if (order < 0 || (inclusive && order == 0)) {
                    path.push(node);
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        private void descend(@Nullable Node<K, V> from) {
            for (Node<K, V> node = from; node != null; node = node.left) {
                path.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public T next() {
            Node<K, V> node = path.poll();
            if (node == null) {
                throw new NoSuchElementException();
            }
            descend(node.right);
            return view.apply(node);
        }
    }
}
