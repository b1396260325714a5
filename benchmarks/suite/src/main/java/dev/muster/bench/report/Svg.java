// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Builds an SVG image of rectangles, lines, curves and text. Not thread-safe. */
final class Svg {
    private final StringBuilder shapes = new StringBuilder();
    private final int width;
    private final int height;
    private double left;
    private double top;

    /** A point relative to the origin. */
    record Point(double x, double y) {}

    /** How text is aligned to its point. */
    enum Anchor {
        START,
        MIDDLE,
        END
    }

    Svg(int width, int height) {
        this.width = width;
        this.height = height;
    }

    /** Sets the origin of all following coordinates. */
    void setOrigin(double newLeft, double newTop) {
        left = newLeft;
        top = newTop;
    }

    void rectangle(double x, double y, double boxWidth, double boxHeight, String colour) {
        shapes.append(String.format(
                Locale.ROOT,
                "  <rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>%n",
                left + x,
                top + y,
                boxWidth,
                boxHeight,
                colour));
    }

    void line(double x, double fromY, double toY) {
        shapes.append(String.format(
                Locale.ROOT,
                "  <line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#999\"/>%n",
                left + x,
                top + fromY,
                left + x,
                top + toY));
    }

    /** Draws a line through the points, and a dot at each of them. */
    void curve(List<Point> points, String colour) {
        shapes.append(String.format(
                Locale.ROOT,
                "  <polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>%n",
                points.stream()
                        .map(point -> String.format(Locale.ROOT, "%.1f,%.1f", left + point.x(), top + point.y()))
                        .collect(Collectors.joining(" ")),
                colour));
        for (Point point : points) {
            shapes.append(String.format(
                    Locale.ROOT,
                    "  <circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>%n",
                    left + point.x(),
                    top + point.y(),
                    colour));
        }
    }

    void text(double x, double y, Anchor anchor, String text) {
        text(x, y, anchor, text, "black");
    }

    void text(double x, double y, Anchor anchor, String text, String colour) {
        shapes.append(String.format(
                Locale.ROOT,
                "  <text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\">%s</text>%n",
                left + x,
                top + y,
                anchor.name().toLowerCase(Locale.ROOT),
                colour,
                text.replace("&", "&amp;").replace("<", "&lt;")));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
                        + " font-size=\"12\">%n  <rect width=\"%d\" height=\"%d\" fill=\"white\"/>%n%s</svg>%n",
                width,
                height,
                width,
                height,
                shapes);
    }
}
